package dev.concordat.verification.resources;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.spi.Enlister;
import dev.concordat.participant.spi.OutcomeListener;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.SharedServers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Tests a service whose only resource is written against the SPI, with a real coordinator. */
class ResourcesIT {

    @TempDir
    static Path directory;

    private static ConfigurableApplicationContext service;

    private static FileResource files;
    private static GlobalTransactionTemplate global;

    static class Beans {

        final List<String> outcomes = new CopyOnWriteArrayList<>();

        @Bean
        FileResource files(@Value("${files}") String directory, Enlister enlister) {
            return new FileResource(Path.of(directory), enlister);
        }

        @Bean
        OutcomeListener listener() {
            return (branch, committed) -> outcomes.add(branch + " " + committed);
        }
    }

    @BeforeAll
    static void start() {
        Map<String, String> settings = Applications.settings("only-files", null);
        settings.put("files", directory.toString());
        service = Applications.start(settings, Beans.class);
        files = service.getBean(FileResource.class);
        global = service.getBean(GlobalTransactionTemplate.class);
    }

    @AfterAll
    static void stop() {
        service.close();
    }

    @Test
    void commitsWithoutADataSourceAndAcknowledgesByPolling() {
        TransactionId id = global.execute(transaction -> {
            files.add("committed");
            return GlobalTransactionContext.current().orElseThrow().id();
        });

        await().atMost(Duration.ofSeconds(30))
                .until(() -> SharedServers.shared().status(id.value()), Optional.of("committed")::equals);
        assertThat(files.texts()).containsOnlyOnce("committed");
        assertThat(service.getBean(Beans.class).outcomes).contains(id + "/1.0files true");
    }

    @Test
    void rollsBackWhenTheTransactionFails() {
        assertThatThrownBy(() -> global.execute(transaction -> {
                    files.add("aborted");
                    throw new IllegalStateException("planned");
                }))
                .hasMessage("planned");

        await().atMost(Duration.ofSeconds(30)).until(files::inDoubt, List::isEmpty);
        assertThat(files.texts()).doesNotContain("aborted");
    }

    @Test
    void abortsIfAnEnlistmentEndsWithoutAResult() {
        assertThatThrownBy(() -> global.execute(transaction -> {
                    service.getBean(Enlister.class)
                            .enlist(files, "add")
                            .orElseThrow()
                            .close();
                    return "swallowed";
                }))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("add failed");
    }

    @Test
    void refusesAResourceThatIsNotABean() {
        FileResource stray = new FileResource(directory, service.getBean(Enlister.class)) {
            @Override
            public String name() {
                return "stray";
            }
        };

        assertThatThrownBy(() -> global.execute(transaction -> {
                    stray.add("lost");
                    return "added";
                }))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("'stray' is not a bean");
    }

    @Test
    void retriesTheOrdersOfAResourceThatThisInstanceLacks() {
        PhaseTwo phaseTwo = service.getBean(PhaseTwo.class);
        BranchKey branch =
                new BranchKey(TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]), new BranchId("1.0redis"));

        assertThat(phaseTwo.executeNow(Order.COMMIT, branch).result()).isEqualTo(CommitResult.RETRY);
        assertThat(phaseTwo.executeNow(Order.ABORT, branch).result()).isEqualTo(AbortResult.RETRY);
        assertThatThrownBy(() -> phaseTwo.executeNow(Order.PREPARE, branch))
                .hasMessageContaining("no resource named 'redis'");
    }
}
