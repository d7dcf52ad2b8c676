# The program of links.py in YAML. First run: pulumi package add PATH_OF_WARREN/provider
name: links
runtime: yaml
resources:
  onEast: { type: pulumi:providers:kubernetes, properties: { context: east } }
  onWest: { type: pulumi:providers:kubernetes, properties: { context: west } }
  ca: { type: warren:CertificateAuthority }
  east:
    type: warren:RabbitMQCluster
    properties: { authority: "${ca}", allowedSources: [10.0.0.0/8] }
    options: { providers: ["${onEast}"] }
  west:
    type: warren:RabbitMQCluster
    properties: { authority: "${ca}", allowedSources: [10.0.0.0/8] }
    options: { providers: ["${onWest}"] }
  shop:
    type: warren:VirtualHost
    properties:
      clusters: ["${east}", "${west}"]
      exchanges: { orders: { type: topic }, billing: { type: fanout } }
      queues: { orders.work: {}, invoices: {} }
      bindings: [{ exchange: orders, queue: orders.work }]
      users: { shop: { role: producer }, worker: { role: consumer } }
  orders:
    type: warren:FederationLink
    properties: { source: "${east}", target: "${west}", vhost: "${shop}", exchanges: ^orders$$ }
  billing:
    type: warren:ShovelLink
    properties:
      source: ${west}
      target: ${east}
      vhost: ${shop}
      mode: copy
      sourceExchange: billing
      destinationQueue: invoices
outputs:
  credentials: ${shop.userCredentials}
