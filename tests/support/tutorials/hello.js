// Declares a queue, sends a message and prints what it receives: `hello.js URI CA_FILE QUEUE`.

const amqp = require("amqp");

const [url, caFile, name] = process.argv.slice(2);
const connection = amqp.createConnection({ url, ssl: { enabled: true, caFile } });
connection.on("error", (error) => {
  console.error(error);
  process.exit(1);
});
connection.on("ready", () => {
  connection.queue(name, { durable: true, autoDelete: false }, (queue) => {
    queue.subscribe((message) => process.stdout.write(message.data, () => process.exit(0)));
    connection.publish(name, "Hello World!");
  });
});
