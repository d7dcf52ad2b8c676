"""The keys of the operators' CRDs, and what an import does with each."""
