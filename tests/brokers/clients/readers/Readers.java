import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.amqp.impl.AmqpEnvironmentBuilder;
import com.rabbitmq.stream.Environment;
import com.rabbitmq.stream.OffsetSpecification;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;

/** RabbitMQ's three Java clients and Spring AMQP. Each prints its name and what it gets. */
public class Readers {
  static final String HOST = "127.0.0.1", USER = "app";
  static final int AMQP = Integer.parseInt(System.getenv("AMQP"));

  public static void main(String[] arguments) throws Exception {
    var factory = new ConnectionFactory();
    factory.setUri("amqp://app:app@" + HOST + ":" + AMQP);
    factory.newConnection().createChannel().basicConsume(
        "java", true, (tag, delivery) -> print("java", delivery.getBody()), tag -> {});

    var spring = new CachingConnectionFactory(HOST, AMQP);
    spring.setUsername(USER);
    spring.setPassword(USER);
    var container = new SimpleMessageListenerContainer(spring);
    container.setQueueNames("spring");
    container.setMessageListener(message -> print("spring", message.getBody()));
    container.start();

    new AmqpEnvironmentBuilder().build().connectionBuilder()
        .host(HOST).port(AMQP).username(USER).password(USER).build()
        .consumerBuilder().queue("java-amqp10").messageHandler((context, message) -> {
          print("java-amqp10", message.body());
          context.accept();
        }).build();

    Environment.builder()
        .host(HOST).port(Integer.parseInt(System.getenv("STREAM"))).username(USER).password(USER).build()
        .consumerBuilder().stream("java-stream").offset(OffsetSpecification.first())
        .messageHandler((context, message) -> print("java-stream", message.getBodyAsBinary())).build();
    Thread.currentThread().join();
  }

  static void print(String client, byte[] body) {
    System.out.println(client + " " + new String(body));
  }
}
