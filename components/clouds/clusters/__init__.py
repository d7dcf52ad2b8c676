"""What EKS, AKS and GKE clusters have in common: address plans, kubeconfigs, providers and checks.

The classes `aws.Cluster`, `azure.Cluster` and `gcp.Cluster` are in `cluster.py` of their cloud's folder.
"""
