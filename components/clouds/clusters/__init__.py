"""What EKS, AKS and GKE clusters have in common: address plans, kubeconfigs, providers and checks.

The classes `aws.Cluster`, `azure.Cluster` and `gcp.Cluster` are in their cloud's folder of `clouds/`.
"""
