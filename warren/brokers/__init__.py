"""Operations on one region's running brokers, which deployments and maintenance both use."""
