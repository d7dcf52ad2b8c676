import pulumi, pulumi_kubernetes as k, pulumi_random as random
provider = k.Provider("east", kubeconfig="kubeconfig", context="test")
inside = pulumi.ResourceOptions(provider=provider)
password = random.RandomPassword("users-producer", length=32, special=False)
space = k.core.v1.Namespace("rabbitmq", metadata={"name": "rabbitmq"}, opts=inside)
secret = k.core.v1.Secret("users", metadata={"name": "users", "namespace": "rabbitmq"},
                          string_data={"password": password.result}, opts=inside)
entry = k.core.v1.Service("amqps", metadata={"name": "amqps", "namespace": "rabbitmq"},
                          spec={"type": "LoadBalancer"}, opts=inside)
pulumi.export("address", entry.status.load_balancer.ingress[0].ip)
pulumi.export("password", password.result)
