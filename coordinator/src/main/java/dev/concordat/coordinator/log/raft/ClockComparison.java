package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.loop.Loop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the other voters' system clocks every second, and sets the {@link ClusterClock}. The same queries, which
 * standbys get too, keep the {@link PeerContacts} current. Thread-safe. */
final class ClockComparison implements AutoCloseable {

    /** The response is the epoch milliseconds as text. No node name has this form. */
    static final String QUERY = "?clock";

    /** Like {@link #QUERY}, for the time that the node has agreed with a majority. The response is empty if it has none. */
    static final String AGREED_QUERY = "?agreed-time";

    private static final Logger LOGGER = LoggerFactory.getLogger(ClockComparison.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration FIRST_INTERVAL = Duration.ofMillis(250);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final long MAX_AGE_MILLIS = 3_000;
    private static final Duration WARNING_SKEW = Duration.ofSeconds(10);

    private record Reading(long offset, long at) {}

    private final RaftServer.Division division;
    private final ClusterClock clock;
    private final LinearizableReader log;
    private final PeerContacts contacts;
    private final ClientId client = ClientId.randomId();
    private final RaftClientRpc rpc;
    private final Set<RaftPeerId> inFlight = ConcurrentHashMap.newKeySet();
    private final Map<RaftPeerId, Reading> readings = new ConcurrentHashMap<>();
    private final MajorityTime majority = new MajorityTime();
    private final Loop loop;
    private volatile boolean confirmed;
    private boolean skewed;

    ClockComparison(
            RaftServer.Division division,
            RaftTransport transport,
            ClusterClock clock,
            LinearizableReader log,
            PeerContacts contacts) {
        this.division = division;
        this.clock = clock;
        this.log = log;
        this.contacts = contacts;
        this.rpc = transport.client(client);
        this.loop = Loop.start(Thread.ofVirtual().name("clock-comparison"), this::compare);
    }

    private void compare() throws InterruptedException {
        RaftConfiguration configuration = division.getRaftConf();
        List<RaftPeer> members = new ArrayList<>(configuration.getAllPeers(RaftPeerRole.FOLLOWER));
        members.addAll(configuration.getAllPeers(RaftPeerRole.LISTENER));
        contacts.retain(members.stream().map(peer -> peer.getId().toString()).toList());
        for (RaftPeer peer : members) {
            if (!peer.getId().equals(division.getId()) && inFlight.add(peer.getId())) {
                boolean isVoter = configuration.getCurrentPeers().contains(peer);
                Thread.ofVirtual().name("clock-query").start(() -> read(peer, isVoter));
            }
        }
        update();
        if (!confirmed && !readings.keySet().equals(Set.of(division.getId()))) {
            readLogTime();
        }
        Thread.sleep(confirmed ? INTERVAL : FIRST_INTERVAL);
    }

    /** The read is linearizable, because this node's own state may predate a rewind. */
    private void readLogTime() {
        var unused = log.read()
                .thenAccept(state -> {
                    recordReached(state.now().millis());
                    update();
                })
                .exceptionally(failure -> {
                    LOGGER.atDebug().setCause(failure).log("Could not read log time");
                    return null;
                });
    }

    private synchronized void recordReached(long millis) {
        majority.recordReached(millis - ClusterClock.monotonicMillis());
    }

    private void read(RaftPeer peer, boolean isVoter) {
        try {
            rpc.addRaftPeers(List.of(peer));
            if (isVoter && !confirmed) {
                RaftClientReply agreed = query(peer, AGREED_QUERY);
                if (agreed.isSuccess() && !agreed.getMessage().getContent().isEmpty()) {
                    recordReached(
                            Long.parseLong(agreed.getMessage().getContent().toStringUtf8()));
                }
            }
            long sent = ClusterClock.monotonicMillis();
            RaftClientReply reply = query(peer, QUERY);
            long received = ClusterClock.monotonicMillis();
            contacts.recordResponse(peer.getId().toString(), received);
            if (isVoter && reply.isSuccess() && received - sent <= ClusterClock.TOLERANCE_MILLIS) {
                String text = reply.getMessage().getContent().toStringUtf8();
                long offset = Long.parseLong(text) - (sent + received) / 2;
                readings.put(peer.getId(), new Reading(offset, received));
                update();
            }
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            LOGGER.atDebug().setCause(e).addKeyValue("node", peer.getId()).log("Could not read a node's clock");
            contacts.recordFailure(peer.getId().toString(), ClusterClock.monotonicMillis());
            // A failed stream stays closed.
            rpc.handleException(peer.getId(), new IOException(e), true);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        } finally {
            inFlight.remove(peer.getId());
        }
    }

    private RaftClientReply query(RaftPeer peer, String query)
            throws ExecutionException, InterruptedException, TimeoutException {
        RaftClientRequest request =
                EntrySender.localQuery(client, peer, division.getMemberId().getGroupId(), Message.valueOf(query));
        return rpc.sendRequestAsyncUnordered(request).get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private long ownOffset() {
        return clock.systemMillis() - ClusterClock.monotonicMillis();
    }

    private synchronized void update() {
        long now = ClusterClock.monotonicMillis();
        readings.values().removeIf(reading -> now - reading.at() > MAX_AGE_MILLIS);
        readings.put(division.getId(), new Reading(ownOffset(), now));
        Collection<RaftPeer> voters = division.getRaftConf().getCurrentPeers();
        List<Long> offsets = new ArrayList<>();
        for (RaftPeer voter : voters) {
            Reading reading = readings.get(voter.getId());
            if (reading != null) {
                offsets.add(reading.offset());
            }
        }
        majority.update(offsets, voters.size(), now).ifPresent(offset -> {
            clock.setOffset(offset);
            confirmed = true;
        });
        Duration skew = clock.skew();
        boolean wasSkewed = skewed;
        skewed = skew.abs().compareTo(WARNING_SKEW) > 0;
        if (skewed && !wasSkewed) {
            LOGGER.atWarn()
                    .addKeyValue("ahead", skew)
                    .log(
                            "The system clock differs from the cluster's time, which this node uses instead. Correct the clock");
        }
    }

    @Override
    public void close() throws IOException {
        loop.close();
        rpc.close();
    }
}
