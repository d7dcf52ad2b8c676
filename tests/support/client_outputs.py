"""The outputs that a client of a stack reads."""

from warren.components.shared.client_settings import ClientOutputs, Endpoint

CLIENT = ClientOutputs[str](
    global_=Endpoint("amqp.rabbit.lab", 5671, "amqp.rabbit.lab", 30),
    regions={
        "east": Endpoint("10.200.0.64", 5671, "east.rabbit.lab", 30),
        "west": Endpoint("2001:db8::1", 30671, "west.rabbit.lab", 60),
    },
    vhosts={"producer": ["shop", "a/b"], "idle": []},
    name_servers=["10.200.0.65"],
)
