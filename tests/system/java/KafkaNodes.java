import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;

/**
 * Starts and stops nodes of Apache Kafka in the process of KafkaTools, where a start takes a
 * fraction of what a new Java process needs. The arguments are `start FILE` or `stop FILE`; FILE is
 * the server.properties of the node.
 */
public final class KafkaNodes {
    private static final Map<String, KafkaRaftServer> RUNNING = new HashMap<>();

    private KafkaNodes() {}

    public static void main(String[] args) throws IOException {
        String file = args[1];
        if (args[0].equals("start")) {
            KafkaConfig config = KafkaConfig.fromProps(Utils.loadProps(file), false);
            RUNNING.put(file, new KafkaRaftServer(config, Time.SYSTEM));
            RUNNING.get(file).startup();
        } else if (RUNNING.containsKey(file)) {
            KafkaRaftServer server = RUNNING.remove(file);
            server.shutdown();
            server.awaitShutdown();
        }
    }
}
