// A microservice of NestJS. Its decorators are called as functions, which saves the compiler.
import "reflect-metadata";
import fs from "fs";
import { Controller, Module } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { ClientProxyFactory, Ctx, EventPattern, Payload, Transport } from "@nestjs/microservices";
import { lastValueFrom } from "rxjs";

const { HOST, PASSWORD, CA, LEDGER } = process.env;
const record = (event, identity) => fs.appendFileSync(LEDGER, `${event} ${identity}\n`);
const options = {
  urls: [`amqps://app:${encodeURIComponent(PASSWORD)}@${HOST}:5671/shop`],
  socketOptions: { connectionOptions: { ca: [fs.readFileSync(CA)] } },
  queue: "cats_queue",
};

class Cats {
  work(identity, context) {
    record("processed", identity);
    context.getChannelRef().ack(context.getMessage());
  }
}
Payload()(Cats.prototype, "work", 0);
Ctx()(Cats.prototype, "work", 1);
EventPattern("born")(Cats.prototype, "work", Object.getOwnPropertyDescriptor(Cats.prototype, "work"));
Controller()(Cats);
class Application {}
Module({ controllers: [Cats] })(Application);

const identities = process.argv.slice(2);
if (identities.length) {
  const client = ClientProxyFactory.create({ transport: Transport.RMQ, options });
  for (const identity of identities) {
    await lastValueFrom(client.emit("born", identity));
    record("confirmed", identity);
  }
  await client.close();
} else {
  const settings = { transport: Transport.RMQ, options: { ...options, noAck: false } };
  await (await NestFactory.createMicroservice(Application, settings)).listen();
}
