package dev.concordat.participant.internal.feature.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.adapter.contextpropagation.ContextPropagation;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import io.micrometer.context.ContextRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.io.ClassPathResource;

/** Tests how thread locals get from a try to its handlers. */
class TccThreadContextTest {

    private static final ThreadLocal<Object> REGION = new ThreadLocal<>();
    private static final BranchKey BRANCH =
            new BranchKey(TransactionId.of(1, new byte[TransactionId.RANDOM_BYTES]), new BranchId("1.0tcc"));

    private TccThreadContext context;

    record Region(String name, UUID id) {}

    @BeforeEach
    void register() {
        GenericApplicationContext application = new GenericApplicationContext();
        application.refresh();
        context = new TccThreadContext(
                application.getClassLoader(), ContextPropagation.tccSources(application), List.of());
        ContextRegistry.getInstance().registerThreadLocalAccessor("region", REGION);
    }

    @AfterEach
    void unregister() {
        ContextRegistry.getInstance().removeThreadLocalAccessor("region");
        REGION.remove();
    }

    static Stream<Object> values() {
        return Stream.of("eu", 5L, TimeUnit.DAYS, new Region("eu", new UUID(1, 2)));
    }

    @ParameterizedTest
    @MethodSource("values")
    void restoresARegisteredThreadLocalAndThenRemovesIt(Object value) {
        REGION.set(value);
        String column = new StoredArguments(List.of(), context.capture(List.of())).format();
        REGION.remove();

        Runnable reset = context.restore(BRANCH, StoredArguments.parse(column).context());
        assertThat(REGION.get()).isEqualTo(value);
        reset.run();

        assertThat(REGION.get()).isNull();
    }

    @Test
    void rejectsAThreadLocalThatCannotBeStoredUnlessItIsOmitted() {
        REGION.set(new Object());

        assertThatThrownBy(() -> context.capture(List.of("other")))
                .hasMessageContainingAll("did not run", "omitThreadLocals = \"region\"");
        assertThat(context.capture(List.of("region"))).isEmpty();
    }

    @Test
    void failsIfAValueCannotBeRestored() {
        List<StoredArguments.ContextValue> stored = List.of(
                new StoredArguments.ContextValue("thread:region", "java.lang.Long", "1"),
                new StoredArguments.ContextValue("tenant:gone", "java.lang.Long", "2"));

        assertThatThrownBy(() -> context.restore(BRANCH, stored))
                .hasMessageContaining("cannot restore the try's context 'tenant:gone'");
        assertThat(REGION.get()).isNull();
    }

    @Test
    void columnMatchesTheGoldenFile() throws IOException {
        StoredArguments without = new StoredArguments(List.of("\"context:\"", "7"), context.capture(List.of()));
        REGION.set(5L);
        StoredArguments with = new StoredArguments(without.texts(), context.capture(List.of()));

        List<String> golden = new ClassPathResource("golden/tcc-arguments.txt")
                .getContentAsString(StandardCharsets.UTF_8)
                .lines()
                .toList();

        assertThat(golden).containsExactly(without.format(), with.format());
        assertThat(golden).map(StoredArguments::parse).containsExactly(without, with);
    }
}
