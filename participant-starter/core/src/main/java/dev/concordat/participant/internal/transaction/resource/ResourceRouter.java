package dev.concordat.participant.internal.transaction.resource;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.branch.ResourceTag;
import dev.concordat.participant.spi.CommitOutcome;
import dev.concordat.participant.spi.OutcomeListener;
import dev.concordat.participant.spi.ParticipantResource;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.participant.spi.VoteOutcome;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes each order to the resource that the branch id names, which needs no memory and so works at any instance and after a
 * restart. An order for a resource that this instance lacks is retried, because another instance or version may have it.
 * Thread-safe.
 */
public class ResourceRouter {

    private static final Logger LOG = LoggerFactory.getLogger(ResourceRouter.class);

    private final ResourceRegistry resources;
    private final Supplier<List<OutcomeListener>> listeners;
    private final Map<String, BoundedScan> scans = new ConcurrentHashMap<>();
    private final Set<String> unreachable = ConcurrentHashMap.newKeySet();

    public ResourceRouter(ResourceRegistry resources, Supplier<List<OutcomeListener>> listeners) {
        this.resources = resources;
        this.listeners = listeners;
    }

    /** Creates a router without listeners that sends every order to one resource, whatever the branch id names. */
    public static ResourceRouter forSingleResource(DefaultResource resource) {
        return new ResourceRouter(ResourceRegistry.forSingleResource(resource), List::of);
    }

    /**
     * Executes an order, and converts the resource's outcome to the result that is sent to the coordinator.
     *
     * @throws RuntimeException if the resource is unreachable, which implies no outcome
     */
    public OrderResult execute(Order order, BranchKey branch) {
        return route(order, branch);
    }

    private OrderResult route(Order order, BranchKey branch) {
        ParticipantResource resource = resources.of(branch).orElse(null);
        if (resource == null) {
            return missingResourceResult(order, branch);
        }
        return switch (order) {
            case PREPARE -> {
                VoteOutcome vote = resource.vote(branch);
                yield new OrderResult(vote.vote(), vote.detail());
            }
            case COMMIT -> afterCommit(branch, resource.commit(branch));
            case ABORT -> afterRollback(branch, resource.rollback(branch));
        };
    }

    private static OrderResult missingResourceResult(Order order, BranchKey branch) {
        String reason = "this instance has no resource named '"
                + ResourceTag.nameIn(branch.branch()).orElse("") + "'; start an instance that has it";
        return switch (order) {
            case PREPARE -> throw new IllegalStateException(reason);
            case COMMIT -> new OrderResult(CommitResult.RETRY, reason);
            case ABORT -> new OrderResult(AbortResult.RETRY, reason);
        };
    }

    private OrderResult afterCommit(BranchKey branch, CommitOutcome outcome) {
        if (outcome.result() == CommitResult.DONE) {
            notifyListeners(branch, true);
        } else if (outcome.result() == CommitResult.HAZARD) {
            LOG.error(
                    "A branch of a committed transaction is lost, so its writes may be missing (hazard). Run the coordinator's"
                            + " 'show' command for the transaction, repair the data, and then run 'resolve',"
                            + " transaction={}, branch={}, problem={}",
                    branch.transaction(),
                    branch.branch(),
                    outcome.detail());
        }
        return new OrderResult(outcome.result(), outcome.detail());
    }

    private OrderResult afterRollback(BranchKey branch, RollbackOutcome outcome) {
        if (outcome.result() == AbortResult.DONE) {
            notifyListeners(branch, false);
        }
        return new OrderResult(outcome.result(), outcome.detail());
    }

    /** Sends a durable outcome to the listeners, and logs their failures. */
    public void notifyListeners(BranchKey branch, boolean committed) {
        BranchKey key =
                resources.of(branch).orElse(null) instanceof KeyedResource keyed ? keyed.stored(branch) : branch;
        for (OutcomeListener listener : listeners.get()) {
            try {
                listener.onOutcome(key, committed);
            } catch (RuntimeException e) {
                LOG.warn(
                        "An outcome listener failed, transaction={}, branch={}",
                        branch.transaction(),
                        branch.branch(),
                        e);
            }
        }
    }

    /** See {@link LanedResource#lane}. */
    public String lane(BranchKey branch) {
        return resources
                .of(branch)
                .map(resource ->
                        resource instanceof LanedResource laned ? laned.lane(branch) : "resource " + resource.name())
                .orElse("");
    }

    /** See {@link DefaultResource#withdraw}. Other resources roll the branch back. */
    public OrderResult withdraw(BranchKey branch) {
        return ResourceTag.nameIn(branch.branch()).isPresent()
                ? route(Order.ABORT, branch)
                : afterRollback(branch, resources.defaultResource().withdraw(branch));
    }

    /** See {@link DefaultResource#rollBackIfHeld}. */
    public void rollBackIfHeld(BranchKey branch) {
        resources.defaultResource().rollBackIfHeld(branch);
    }

    /** Lists the branches of all reachable resources, and fails only if none is reachable. */
    public List<PreparedBranch> inDoubt() {
        List<ParticipantResource> all = resources.all();
        List<PreparedBranch> found = new ArrayList<>();
        int failures = 0;
        for (ParticipantResource resource : all) {
            try {
                found.addAll(
                        resource instanceof DefaultResource
                                ? resource.inDoubt()
                                : scans.computeIfAbsent(resource.name(), name -> new BoundedScan(resource))
                                        .inDoubt());
                unreachable.remove(resource.name());
            } catch (RuntimeException e) {
                if (++failures == all.size()) {
                    throw e;
                }
                if (unreachable.add(resource.name())) {
                    LOG.warn("Could not list the branches in doubt of a resource, resource={}", resource.name(), e);
                }
            }
        }
        // Several resources may list one table.
        Set<BranchKey> listed = new HashSet<>();
        return found.stream()
                .filter(branch -> listed.add(branch.branch()))
                .sorted(Comparator.comparing(PreparedBranch::age).reversed())
                .toList();
    }
}
