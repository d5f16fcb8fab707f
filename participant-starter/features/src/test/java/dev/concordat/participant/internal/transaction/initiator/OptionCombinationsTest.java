package dev.concordat.participant.internal.transaction.initiator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.GlobalTransactionCallback;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.Propagation;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.feature.lock.LockFeature;
import dev.concordat.participant.internal.feature.onephase.OnePhaseCommits;
import dev.concordat.participant.internal.feature.saga.Sagas;
import dev.concordat.participant.internal.feature.snapshot.SnapshotReader;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.OnePhaseCommit;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.participant.internal.transaction.context.ScopeLocks;
import dev.concordat.participant.internal.transaction.context.TransactionLocks;
import dev.concordat.participant.internal.transaction.demarcation.CallPlan;
import dev.concordat.participant.internal.transaction.demarcation.TransactionFeature;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.SnapshotHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.ClusterIds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;

/** Compares what the template does for every combination of options with a golden file. */
class OptionCombinationsTest {

    private static final Path GOLDEN = Path.of("src/test/resources/golden/option-combinations.txt");
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final ParticipantName SHOP = new ParticipantName("shop");
    private static final TransactionId ID = TransactionId.of(1, new byte[TransactionId.RANDOM_BYTES]);
    private static final List<String> STATES = List.of("none", "transaction", "saga", "snapshot", "read-only");
    private static final List<String> ATTRIBUTES =
            List.of("saga", "resume", "snapshot", "locks", "key", "conversation");

    private final List<String> events = new ArrayList<>();
    private final Clusters clusters = new Clusters(ClusterIds.STANDARD, () -> {
        throw new UnsupportedOperationException("calls the coordinators");
    });
    private final TransactionLocks locks = (scope, names, maxWait) -> events.add("locks");
    private final TransactionFeature keys = new TransactionFeature() {
        @Override
        public boolean appliesTo(GlobalTransactionOptions options, CallPlan plan) {
            return options.idempotencyKey() != null;
        }

        @Override
        public <T extends @Nullable Object, E extends Throwable> T begin(
                GlobalTransactionOptions options, GlobalTransactionCallback<T, E> work, Next next) throws E {
            events.add("claims the key");
            return next.proceed(next.scope(), work);
        }
    };
    private final GlobalTransactionTemplate template = Initiators.template(
            Initiators.of(clusters, new InitiatorSettings(SHOP, MINUTE, MINUTE, MINUTE, MINUTE)),
            List.of(),
            new SnapshotReader(clusters, MINUTE, () -> null),
            keys,
            new Sagas(clusters, SHOP, locks, null),
            new LockFeature(locks),
            new OnePhaseCommits(new OnePhaseCommit.Timeouts(MINUTE, null), (branch, committed) -> {}));

    @Test
    void everyCombinationBehavesAsRecorded() {
        Map<String, List<String>> byOutcome = new TreeMap<>();
        for (Propagation propagation : Propagation.values()) {
            for (String state : STATES) {
                for (int bits = 0; bits < 1 << ATTRIBUTES.size(); bits++) {
                    List<String> attributes = BitSet.valueOf(new long[] {bits}).stream()
                            .mapToObj(ATTRIBUTES::get)
                            .toList();
                    byOutcome
                            .computeIfAbsent(
                                    outcome(options(propagation, state, attributes), scope(state)),
                                    key -> new ArrayList<>())
                            .add("  " + propagation + " in " + state + " " + attributes + "\n");
                }
            }
        }
        StringBuilder actual = new StringBuilder();
        byOutcome.forEach(
                (outcome, cases) -> actual.append(outcome).append('\n').append(String.join("", cases)));

        assertThat(GOLDEN).hasContent(actual.toString());
    }

    private static GlobalTransactionOptions options(Propagation propagation, String state, List<String> attributes) {
        GlobalTransactionOptions options = GlobalTransactionOptions.DEFAULTS.withPropagation(propagation);
        boolean begins = propagation == Propagation.REQUIRES_NEW
                || (propagation == Propagation.REQUIRED && state.equals("none"));
        if (begins && List.of("locks", "key").containsAll(attributes)) {
            // The default would repeat the cases with a conversation.
            options = options.withPrepare(Prepare.ON_RETURN);
        }
        for (String attribute : attributes) {
            options = switch (attribute) {
                case "saga" -> options.withSaga();
                case "resume" -> options.withResume(ID);
                case "snapshot" -> options.withSnapshot("bank");
                case "locks" -> options.withLocks("a");
                case "key" -> options.withIdempotencyKey("key");
                default -> options.withPrepare(Prepare.ON_REQUEST);
            };
        }
        return options;
    }

    private @Nullable BranchScope scope(String state) {
        return switch (state) {
            case "none" -> null;
            case "read-only" -> BranchScope.readOnly(MINUTE, System::nanoTime);
            case "snapshot" -> BranchScope.ofSnapshot(Mockito.mock(SnapshotHeader.class), System::nanoTime);
            default -> {
                BranchScope scope =
                        TestDefaults.scope(ID, BranchRegistry.ofInitiator(SHOP, false), MINUTE, System::nanoTime);
                scope.extend(new ScopeLocks(scope, locks, false));
                if (state.equals("saga")) {
                    scope.extend(Mockito.mock(SagaContext.class, Mockito.RETURNS_MOCKS));
                }
                yield scope;
            }
        };
    }

    private String outcome(GlobalTransactionOptions options, @Nullable BranchScope caller) {
        events.clear();
        BranchScope.Binding binding = caller == null ? BranchScope.bindNone() : caller.bind();
        try {
            template.execute(
                    options,
                    transaction -> events.add(BranchScope.current()
                            .map(scope -> scope.equals(caller) ? "joins" : describe(scope))
                            .orElse("runs without a transaction")));
        } catch (UnsupportedOperationException e) {
            events.add(e.getMessage() + " for " + purpose(e));
        } catch (RuntimeException e) {
            events.add(e.getClass().getSimpleName() + ": " + e.getMessage());
        } finally {
            binding.close();
        }
        return String.join(", ", events);
    }

    private static String describe(BranchScope begun) {
        return "begins " + begun.prepareMode()
                + (OnePhaseCommit.of(begun).isPresent() ? " and may commit in one phase" : "");
    }

    private static String purpose(Throwable call) {
        String stack = Arrays.toString(call.getStackTrace());
        return Stream.of("Cuts.take", "TurnClaims.claim", "Initiator.commit", "Sagas.begin")
                .filter(stack::contains)
                .findFirst()
                .orElseThrow();
    }
}
