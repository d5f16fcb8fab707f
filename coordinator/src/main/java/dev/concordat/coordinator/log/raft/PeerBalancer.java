package dev.concordat.coordinator.log.raft;

import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityStateInfo;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.LoadBalancer;
import org.apache.ratis.thirdparty.io.grpc.LoadBalancerProvider;
import org.apache.ratis.thirdparty.io.grpc.LoadBalancerRegistry;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.SynchronizationContext.ScheduledHandle;
import org.jspecify.annotations.Nullable;

/**
 * Connects a gRPC channel to the current address of another node, and forgets a failed connection attempt after a
 * second. gRPC's default policy resolves a name again only after a failure, and then rejects calls during a back-off of
 * up to two minutes, so a node that has restarted would miss the next election. All methods run in the channel's
 * synchronization context.
 */
final class PeerBalancer extends LoadBalancer {

    /** Checks without a connection attempt after which a failure is forgotten. */
    private static final int CHECKS_AFTER_FAILURE = 2;

    private static final long CHECK_INTERVAL_MILLIS = 500;
    private static final LoadBalancerProvider PROVIDER = new Provider();

    private final Helper helper;
    private final ScheduledHandle checks;
    private List<EquivalentAddressGroup> addresses = List.of();
    private @Nullable Subchannel subchannel;
    private ConnectivityState state = ConnectivityState.IDLE;
    private int checksInState;

    private PeerBalancer(Helper helper) {
        this.helper = helper;
        this.checks = helper.getSynchronizationContext()
                .scheduleWithFixedDelay(
                        this::check,
                        CHECK_INTERVAL_MILLIS,
                        CHECK_INTERVAL_MILLIS,
                        TimeUnit.MILLISECONDS,
                        helper.getScheduledExecutorService());
    }

    /** Makes this the policy of all channels that Ratis creates, which it offers no setting for. Idempotent. */
    static void install() {
        // Only gRPC reads this as a system property. It would cache addresses for 30 s, in addition to the JVM.
        System.setProperty("networkaddress.cache.ttl", "0");
        LoadBalancerRegistry.getDefaultRegistry().register(PROVIDER);
    }

    @Override
    public Status acceptResolvedAddresses(ResolvedAddresses resolved) {
        // DNS may return the same addresses in another order.
        if (!resolved.getAddresses().isEmpty()
                && !Set.copyOf(resolved.getAddresses()).equals(Set.copyOf(addresses))) {
            addresses = resolved.getAddresses();
            replaceSubchannel();
        }
        return Status.OK;
    }

    /** Keeps the last address, so that a DNS outage does not partition the cluster. */
    @Override
    public void handleNameResolutionError(Status error) {
        if (subchannel == null) {
            helper.updateBalancingState(
                    ConnectivityState.TRANSIENT_FAILURE, new FixedResultPicker(PickResult.withError(error)));
        }
    }

    private void check() {
        helper.refreshNameResolution();
        if (state == ConnectivityState.TRANSIENT_FAILURE && ++checksInState >= CHECKS_AFTER_FAILURE) {
            replaceSubchannel();
        }
    }

    /** The new subchannel has no back-off, and connects for the next call. Calls in flight continue on the old one. */
    private void replaceSubchannel() {
        closeSubchannel();
        Subchannel created = helper.createSubchannel(
                CreateSubchannelArgs.newBuilder().setAddresses(addresses).build());
        subchannel = created;
        created.start(changed -> onStateChanged(created, changed));
        onStateChanged(created, ConnectivityStateInfo.forNonError(ConnectivityState.IDLE));
    }

    private void onStateChanged(Subchannel source, ConnectivityStateInfo changed) {
        if (!source.equals(subchannel) || changed.getState() == ConnectivityState.SHUTDOWN) {
            return;
        }
        state = changed.getState();
        checksInState = 0;
        helper.updateBalancingState(
                state,
                switch (state) {
                    case IDLE -> new ConnectingPicker();
                    case CONNECTING, SHUTDOWN -> new FixedResultPicker(PickResult.withNoResult());
                    case READY -> new FixedResultPicker(PickResult.withSubchannel(source));
                    case TRANSIENT_FAILURE -> new FixedResultPicker(PickResult.withError(changed.getStatus()));
                });
    }

    @Override
    public void requestConnection() {
        if (subchannel != null) {
            subchannel.requestConnection();
        }
    }

    @Override
    public void shutdown() {
        checks.cancel();
        closeSubchannel();
    }

    private void closeSubchannel() {
        if (subchannel != null) {
            subchannel.shutdown();
            subchannel = null;
        }
    }

    /** Starts a connection attempt, for whose result the call waits. Runs on the caller's thread. */
    private final class ConnectingPicker extends SubchannelPicker {

        @Override
        public PickResult pickSubchannel(PickSubchannelArgs call) {
            helper.getSynchronizationContext().execute(PeerBalancer.this::requestConnection);
            return PickResult.withNoResult();
        }
    }

    /** Takes the name of gRPC's default policy, with a priority above its 5. */
    private static final class Provider extends LoadBalancerProvider {

        @Override
        public boolean isAvailable() {
            return true;
        }

        @Override
        public int getPriority() {
            return 6;
        }

        @Override
        public String getPolicyName() {
            return "pick_first";
        }

        @Override
        public LoadBalancer newLoadBalancer(Helper helper) {
            return new PeerBalancer(helper);
        }
    }
}
