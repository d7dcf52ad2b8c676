config:
  pulumi:disable-default-providers: [kubernetes]
  orders:image: registry.example.com/orders/worker:1.4.2
