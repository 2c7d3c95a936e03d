import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.framework.state.SessionConnectionStateErrorPolicy;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.HostProvider;

/** What the recipes share: three sessions, and the kill of the ensemble's leader. */
class Stage {
    interface Action {
        void run() throws Exception;
    }

    /** Client a is connected to the leader, b and c to the followers. */
    final CuratorFramework a, b, c;
    private CyclicBarrier beforeKill;
    private final CountDownLatch reconnected = new CountDownLatch(1);

    Stage(String[] servers) throws Exception {
        a = connect(servers, 0);
        b = connect(servers, 1);
        c = connect(servers, 2);
    }

    void runTogether(Map<String, Action> recipes) throws Exception {
        beforeKill = new CyclicBarrier(recipes.size(), () -> {
            a.getConnectionStateListenable().addListener((client, state) -> {
                if (state == ConnectionState.RECONNECTED) reconnected.countDown();
            });
            System.out.println("kill the leader");
            new Scanner(System.in).nextLine();
        });
        var running = new ArrayList<FutureTask<Void>>();
        recipes.forEach((name, recipe) -> running.add(start(() -> {
            recipe.run();
            System.out.println("    " + name);
        })));
        for (var recipe : running) recipe.get();
    }

    /** Returns when every recipe has called it, the leader is dead, and a is at another server. */
    void killLeader() throws Exception {
        beforeKill.await();
        reconnected.await();
    }

    /** Repeats the action in each session: before the kill, during the election, and after it. */
    void repeatAcrossKill(Function<CuratorFramework, Action> actions) throws Exception {
        var started = new CountDownLatch(3);
        var finished = new CountDownLatch(3);
        for (var client : new CuratorFramework[] {a, b, c}) {
            Action action = actions.apply(client);
            start(() -> {
                action.run();
                started.countDown();
                while (reconnected.getCount() > 0) action.run();
                for (int after = 0; after < 5; after++) action.run();
                finished.countDown();
            });
        }
        started.await();
        killLeader();
        finished.await();
    }

    /** Runs it in a thread. An exception ends the program. */
    static FutureTask<Void> start(Action action) {
        var task = new FutureTask<Void>(() -> {
            try {
                action.run();
            } catch (Throwable problem) {
                problem.printStackTrace();
                Runtime.getRuntime().halt(1);
            }
            return null;
        });
        new Thread(task).start();
        return task;
    }

    static void check(boolean fact, String text) {
        if (!fact) throw new AssertionError(text);
    }

    /** The test that runs this program limits the time. */
    static void until(Callable<Boolean> fact) throws Exception {
        while (!fact.call()) Thread.sleep(50);
    }

    private static CuratorFramework connect(String[] servers, int first) throws Exception {
        var client = CuratorFrameworkFactory.builder()
                .connectString(String.join(",", servers))
                .sessionTimeoutMs(40_000)
                .connectionTimeoutMs(40_000)
                .retryPolicy(new RetryForever(100))
                .connectionStateErrorPolicy(new SessionConnectionStateErrorPolicy())
                .zookeeperFactory((all, timeout, watcher, readOnly) ->
                        new ZooKeeper(all, timeout, watcher, readOnly, new InTurn(servers, first)))
                .build();
        client.start();
        client.blockUntilConnected();
        return client;
    }

    /** ZooKeeper's own HostProvider shuffles the servers. */
    private static final class InTurn implements HostProvider {
        private final String[] servers;
        private int next;

        InTurn(String[] servers, int first) {
            this.servers = servers;
            this.next = first;
        }

        public int size() {
            return servers.length;
        }

        public InetSocketAddress next(long delay) {
            String[] parts = servers[next++ % servers.length].split(":");
            return new InetSocketAddress(parts[0], Integer.parseInt(parts[1]));
        }

        public void onConnected() {}

        public boolean updateServerList(Collection<InetSocketAddress> all, InetSocketAddress now) {
            return false;
        }
    }
}
