package dev.concordat.coordinator.transaction;

import static dev.concordat.coordinator.transaction.TransactionFixtures.prepared;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.Decision;
import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the limit on the names in summaries. {@link SummariesTest} measures the heap. */
@Tag("slow")
class SharedOutlinesTest {

    private static final int COUNT = 40_000;

    private static TransactionId id(int number) {
        return TransactionId.of(TransactionFixtures.START.millis() + number, new byte[TransactionId.RANDOM_BYTES]);
    }

    private static Outline outline(String name, @Nullable String initiator, TransactionKind kind) {
        Branch branch = Branch.enlisted(prepared("1"))
                .acknowledged(Decision.COMMIT, LogTime.ZERO)
                .withoutTimes();
        return new Outline(name, null, null, new Branches(List.of(branch)), kind, 0, initiator);
    }

    private static Summaries named(IntFunction<String> names) {
        return summaries(number -> outline(names.apply(number), "orders", TransactionKind.ORDINARY));
    }

    private static Summaries summaries(IntFunction<Outline> outlines) {
        Summaries summaries = Summaries.NONE;
        List<Summary> added = new ArrayList<>();
        for (int i = 0; i < COUNT; i++) {
            added.add(new Summary(PackedId.of(id(i)), 1, 2, outlines.apply(i)));
            if (added.size() == RetentionRules.MAX_SUMMARIZED_PER_COMMAND || i == COUNT - 1) {
                summaries = summaries.plus(SharedOutlines.apply(summaries.blocks(), added));
                added = new ArrayList<>();
            }
        }
        return summaries;
    }

    private static List<Outline> outlinesOf(Summaries summaries) {
        return summaries.blocks().stream()
                .flatMap(block -> block.all().stream())
                .map(Summary::outline)
                .toList();
    }

    private static int countObjects(Summaries summaries) {
        Set<Outline> objects = Collections.newSetFromMap(new IdentityHashMap<>());
        objects.addAll(outlinesOf(summaries));
        return objects.size();
    }

    @Test
    void keepsRecurringNamesUpToTheLimitWithOneOutlineEach() {
        Summaries summaries = named(number -> "method" + number % SharedOutlines.MAX_NAMES);

        assertThat(outlinesOf(summaries).stream().map(Outline::name).toList())
                .isEqualTo(IntStream.range(0, COUNT)
                        .mapToObj(number -> "method" + number % SharedOutlines.MAX_NAMES)
                        .toList());
        assertThat(countObjects(summaries)).isEqualTo(SharedOutlines.MAX_NAMES);
    }

    @Test
    void dropsMostNamesThatHoldIdsAndKeepsTheInitiator() {
        for (int repeats : List.of(1, 2)) {
            Summaries summaries = named(number -> "order " + number / repeats);

            assertThat(countObjects(summaries)).isLessThan(COUNT / 30);
            assertThat(outlinesOf(summaries)).hasSize(COUNT).allMatch(outline -> "orders".equals(outline.initiator()));
        }
    }

    @Test
    void namesThatHoldIdsDoNotDisplaceOneThatAppearsLater() {
        Summaries summaries = named(number -> number >= 5_120 && number % 10 == 0 ? "refund" : "order " + number);

        assertThat(outlinesOf(summaries).stream()
                        .filter(outline -> "refund".equals(outline.name()))
                        .count())
                .isEqualTo((COUNT - 5_120) / 10);
    }

    @Test
    void keepsEveryNameOfASagaOrOfATransactionWithoutAnInitiator() {
        Summaries summaries = summaries(number -> switch (number % 3) {
            case 0 -> outline("trip " + number, "orders", TransactionKind.SAGA);
            case 1 -> outline("payment " + number, null, TransactionKind.ORDINARY);
            default -> outline("place", "orders", TransactionKind.ORDINARY);
        });

        assertThat(outlinesOf(summaries)).allMatch(outline -> outline.name() != null);
    }
}
