// Clients for Node.js. Each prints its name and what it gets.
const { connect } = require("amqp-connection-manager");
const mqtt = require("mqtt");
const { Connection } = require("rabbitmq-client");
const stompit = require("stompit");
const stompjs = require("@stomp/stompjs");
const WebSocket = require("ws");

const { AMQP, MQTT, STOMP, WEB_STOMP } = process.env;
const uri = `amqp://app:app@127.0.0.1:${AMQP}`;
const print = (client, body) => console.log(`${client} ${body}`);
const logError = (client) => (error) => console.error(client, error.message);

const managed = connect([uri]).createChannel();
managed.consume("amqp-connection-manager", (message) => {
  print("amqp-connection-manager", message.content);
  managed.ack(message);
});

const rabbit = new Connection(uri).on("error", logError("rabbitmq-client"));
rabbit
  .createConsumer({ queue: "rabbitmq-client", queueOptions: { passive: true } }, (message) =>
    print("rabbitmq-client", message.body),
  )
  .on("error", logError("rabbitmq-client"));

mqtt
  .connect(`mqtt://app:app@127.0.0.1:${MQTT}`)
  .on("error", logError("mqtt-js"))
  .on("message", (_, body) => print("mqtt-js", body))
  .subscribe("mqtt-js");

const connectHeaders = { host: "/", login: "app", passcode: "app" };
const servers = new stompit.ConnectFailover([{ host: "127.0.0.1", port: STOMP, connectHeaders }]);
servers.on("error", logError("stompit"));
const channel = new stompit.Channel(servers);
channel.subscribe({ destination: "/amq/queue/stompit" }, (error, message) => {
  if (error) return logError("stompit")(error);
  message.readString("utf-8", (_, body) => print("stompit", body));
});

const web = new stompjs.Client({
  webSocketFactory: () => new WebSocket(`ws://127.0.0.1:${WEB_STOMP}/ws`, ["v12.stomp"]),
  connectHeaders,
  onConnect: () => web.subscribe("/amq/queue/stompjs", ({ body }) => print("stompjs", body)),
  onStompError: ({ headers }) => logError("stompjs")(headers),
});
web.activate();
