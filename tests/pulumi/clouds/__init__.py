"""Stand-ins for AWS, Azure and Google Cloud, whose Kubernetes clusters are the lab's regions.

They show URNs, order, unknown values, protection, and what an update asks of a cloud. They validate no
input and replace no resource, so they show nothing about a real cloud.
"""
