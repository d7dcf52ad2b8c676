config:
  warren:regions:
    east: { cloud: existing, context: dev } # a context of your kubeconfig
