import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;

/** The shop of Shop.java, whose billing counts the orders exactly once, in RocksDB. */
public class StreamsShop {
    public static void main(String[] arguments) throws InterruptedException {
        if (arguments[0].equals("sell")) {
            Shop.sell();
            return;
        }
        var builder = new StreamsBuilder();
        builder.stream("orders", Consumed.with(Serdes.String(), Serdes.String()))
            .peek((key, order) -> System.out.println("billed " + order))
            .groupByKey()
            .count();
        var settings = new Properties();
        settings.put("bootstrap.servers", Shop.SERVERS);
        settings.put("application.id", "billing");
        settings.put("processing.guarantee", "exactly_once_v2");
        var streams = new KafkaStreams(builder.build(), settings);
        streams.setStateListener((state, before) -> {
            if (state == KafkaStreams.State.ERROR) Runtime.getRuntime().halt(1);
        });
        streams.start();
    }
}
