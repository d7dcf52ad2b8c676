"""What the storage classes of all clouds have in common.

The classes `aws.StorageClass`, `azure.StorageClass` and `gcp.StorageClass` are in their cloud's folder of
`clouds/`.
"""
