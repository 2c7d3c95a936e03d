import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.barriers.DistributedBarrier;
import org.apache.curator.framework.recipes.barriers.DistributedDoubleBarrier;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.NodeCache;
import org.apache.curator.framework.recipes.cache.PathChildrenCache;
import org.apache.curator.framework.recipes.cache.TreeCache;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.framework.recipes.nodes.PersistentNode;
import org.apache.curator.framework.recipes.nodes.PersistentTtlNode;
import org.apache.curator.framework.recipes.queue.SimpleDistributedQueue;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;

/**
 * Curator's recipes, all at the same time. Each calls killLeader once, in the middle of its work.
 * The arguments are the servers, with the leader first.
 */
@SuppressWarnings("deprecation") // the older caches, which use one-time watches
public final class Recipes extends Stage {
    private static final byte[] ONE = {1}, TWO = {2};

    private final Map<String, Action> all = Map.ofEntries(
            Map.entry("mutex", this::mutex),
            Map.entry("read-write lock", this::readWriteLock),
            Map.entry("semaphore", this::semaphore),
            Map.entry("leader latch", this::leaderLatch),
            Map.entry("leader selector", this::leaderSelector),
            Map.entry("barriers", this::barriers),
            Map.entry("atomic long", this::atomicLong),
            Map.entry("queue", this::queue),
            Map.entry("caches", this::caches),
            Map.entry("persistent node", this::persistentNode),
            Map.entry("TTL", this::ttl),
            Map.entry("transactions", this::transactions));

    private Recipes(String[] servers) throws Exception {
        super(servers);
    }

    public static void main(String[] servers) throws Exception {
        var recipes = new Recipes(servers);
        recipes.runTogether(recipes.all);
        System.out.println("all recipes passed");
    }

    private void mutex() throws Exception {
        var holders = new AtomicInteger();
        repeatAcrossKill(client -> () -> {
            var mutex = new InterProcessMutex(client, "/mutex");
            mutex.acquire();
            check(holders.incrementAndGet() == 1, "two clients hold the mutex");
            Thread.sleep(30);
            holders.decrementAndGet();
            mutex.release();
        });
        until(() -> b.checkExists().forPath("/mutex") == null); // it is a container
    }

    private void readWriteLock() throws Exception {
        var first = new InterProcessReadWriteLock(a, "/rw").readLock();
        var second = new InterProcessReadWriteLock(b, "/rw").readLock();
        var writer = new InterProcessReadWriteLock(c, "/rw").writeLock();
        first.acquire();
        second.acquire();
        killLeader();
        second.release();
        check(!writer.acquire(300, MILLISECONDS), "a writer passed a reader");
        first.release();
        writer.acquire();
        check(!first.acquire(300, MILLISECONDS), "a reader passed a writer");
    }

    private void semaphore() throws Exception {
        var leases = new InterProcessSemaphoreV2(b, "/semaphore", 2).acquire(2);
        var third = start(() -> new InterProcessSemaphoreV2(a, "/semaphore", 2).acquire());
        killLeader();
        check(!third.isDone(), "there are three leases of two");
        leases.iterator().next().close();
        third.get();
    }

    private void leaderLatch() throws Exception {
        var first = new LeaderLatch(b, "/latch");
        var second = new LeaderLatch(a, "/latch");
        first.start();
        first.await();
        second.start();
        until(() -> first.getParticipants().size() == 2);
        killLeader();
        first.await();
        check(!second.hasLeadership(), "two latches lead");
        first.close();
        second.await();
    }

    private void leaderSelector() throws Exception {
        var leaders = new LinkedBlockingQueue<CuratorFramework>();
        var stepDown = new CountDownLatch(1);
        for (var client : List.of(a, b)) {
            new LeaderSelector(client, "/selector", new LeaderSelectorListenerAdapter() {
                public void takeLeadership(CuratorFramework leader) throws InterruptedException {
                    leaders.add(leader);
                    stepDown.await();
                }
            }).start();
        }
        var first = leaders.take();
        killLeader();
        check(leaders.isEmpty(), "two selectors lead");
        stepDown.countDown();
        check(leaders.take() != first, "the other selector did not take over");
    }

    private void barriers() throws Exception {
        var barrier = new DistributedBarrier(b, "/barrier");
        barrier.setBarrier();
        until(() -> a.checkExists().forPath("/barrier") != null);
        var waiter = start(new DistributedBarrier(a, "/barrier")::waitOnBarrier);
        var pair = List.of(new DistributedDoubleBarrier(a, "/pair", 2),
                new DistributedDoubleBarrier(c, "/pair", 2));
        var entered = start(pair.get(0)::enter);
        until(() -> b.checkExists().forPath("/pair") != null
                && b.getChildren().forPath("/pair").size() == 1);
        check(!entered.isDone(), "one of two passed the double barrier");
        pair.get(1).enter();
        entered.get();
        killLeader();
        check(!waiter.isDone(), "a client passed the barrier");
        barrier.removeBarrier();
        waiter.get();
        var left = start(pair.get(0)::leave);
        pair.get(1).leave();
        left.get();
    }

    /** Curator repeats an increment whose reply was lost, so each client may add one too many. */
    private void atomicLong() throws Exception {
        var values = ConcurrentHashMap.<Long>newKeySet();
        repeatAcrossKill(client -> () -> {
            var counter = new DistributedAtomicLong(client, "/long", new RetryForever(10));
            var result = counter.increment();
            check(result.succeeded() && values.add(result.postValue()), "a value came twice");
            Thread.sleep(30);
        });
        long highest = values.stream().max(Long::compare).get();
        check(highest <= values.size() + 3, values.size() + " increments made " + highest);
    }

    private void queue() throws Exception {
        var producer = new SimpleDistributedQueue(b, "/queue");
        var consumer = new SimpleDistributedQueue(a, "/queue");
        for (byte item = 0; item < 10; item++) producer.offer(new byte[] {item});
        for (int item = 0; item < 5; item++) check(consumer.take()[0] == item, "out of order");
        killLeader();
        var rest = start(() -> {
            for (int item = 5; item < 20; item++) check(consumer.take()[0] == item, "out of order");
        });
        for (byte item = 10; item < 20; item++) producer.offer(new byte[] {item});
        rest.get();
    }

    private void caches() throws Exception {
        for (var path : List.of("/cache", "/cache/kept", "/cache/deleted")) {
            a.create().forPath(path, ONE);
        }
        var cache = CuratorCache.build(a, "/cache");
        var tree = new TreeCache(a, "/cache").start();
        var children = new PathChildrenCache(a, "/cache", true);
        var node = new NodeCache(a, "/cache/kept");
        cache.start();
        children.start(PathChildrenCache.StartMode.BUILD_INITIAL_CACHE);
        node.start(true);
        until(() -> cache.size() == 3 && tree.getCurrentData("/cache/deleted") != null);
        killLeader();
        b.delete().forPath("/cache/deleted");
        b.setData().forPath("/cache/kept", TWO);
        until(() -> cache.size() == 2 && cache.get("/cache/kept").get().getData()[0] == 2);
        until(() -> tree.getCurrentChildren("/cache").size() == 1
                && tree.getCurrentData("/cache/kept").getData()[0] == 2);
        until(() -> children.getCurrentData().size() == 1
                && children.getCurrentData().get(0).getData()[0] == 2);
        until(() -> node.getCurrentData().getData()[0] == 2);
    }

    private void persistentNode() throws Exception {
        var node = new PersistentNode(a, CreateMode.EPHEMERAL, false, "/present", ONE);
        node.start();
        until(() -> b.checkExists().forPath("/present") != null);
        long created = b.checkExists().forPath("/present").getCzxid();
        killLeader();
        check(b.checkExists().forPath("/present").getCzxid() == created, "the ephemeral was lost");
        b.delete().forPath("/present");
        until(() -> b.checkExists().forPath("/present") != null);
        node.close();
        until(() -> b.checkExists().forPath("/present") == null);
    }

    private void ttl() throws Exception {
        var node = new PersistentTtlNode(a, "/alive", 2000, ONE);
        node.start();
        b.create().withTtl(600_000).withMode(CreateMode.PERSISTENT_WITH_TTL).forPath("/lasting");
        until(() -> b.checkExists().forPath("/alive/touch") != null);
        killLeader();
        until(() -> b.checkExists().forPath("/alive/touch") != null);
        node.close();
        until(() -> b.checkExists().forPath("/alive") == null);
        check(b.checkExists().forPath("/lasting") != null, "a znode ended before its TTL");
    }

    private void transactions() throws Exception {
        var op = a.transactionOp();
        a.transaction().forOperations(op.create().forPath("/from", ONE),
                op.setData().forPath("/from", TWO));
        killLeader();
        try {
            a.transaction().forOperations(op.create().forPath("/to"),
                    op.check().withVersion(0).forPath("/from"));
            check(false, "a transaction passed a wrong version");
        } catch (KeeperException.BadVersionException expected) {
            check(a.checkExists().forPath("/to") == null, "a failed transaction left a znode");
        }
        a.transaction().forOperations(op.create().forPath("/to"),
                op.delete().withVersion(1).forPath("/from"));
        check(a.checkExists().forPath("/from") == null, "a transaction was not applied");
    }
}
