package dev.concordat.coordinator.observability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.coordinator.transaction.Transition;
import dev.concordat.protocol.ParticipantName;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.slf4j.LoggerFactory;

/**
 * Tests that an outage logs two lines, regardless of its length and of the number of calls. A starting application
 * removes log appenders, so none may start concurrently with this test.
 */
@ResourceLock("applications")
class ReachabilityLoggerTest {

    private static final ParticipantName BANK = new ParticipantName("bank");

    private final Logger logger = (Logger) LoggerFactory.getLogger(ReachabilityLogger.class);
    private final ListAppender<ILoggingEvent> output = new ListAppender<>();
    private final AppliedFeed feed = new AppliedFeed();
    private final ReachabilityLogger log = new ReachabilityLogger(feed);
    private CoordinatorState state = CoordinatorState.empty();

    @BeforeEach
    void attachAppender() {
        output.start();
        logger.addAppender(output);
        apply(new Command.Register(BANK, "a", "http://localhost:1", Duration.ofSeconds(15)), 0);
    }

    @AfterEach
    void detachAppender() {
        logger.detachAppender(output);
    }

    private void apply(Command command, int second) {
        Transition transition = Protocol.apply(state, command, new LogTime(1_800_000_000_000L + second * 1_000L));
        state = transition.state();
        feed.onApplied(second, transition.effects(), state);
    }

    private void outage() {
        for (@Nullable String error : new String[] {"refused", "refused", "no answer", null, null}) {
            apply(new Command.ReportReach(BANK, error), output.list.size() + 1);
        }
    }

    @Test
    void leaderLogsAnOutageAndItsEndOnceEach() {
        feed.onLeaderReady(1);
        outage();

        assertThat(log).isNotNull();
        assertThat(output.list)
                .extracting(ILoggingEvent::getLevel, ILoggingEvent::getMessage)
                .containsExactly(
                        tuple(Level.WARN, "Participant is unreachable"),
                        tuple(Level.INFO, "Participant is reachable again"));
        assertThat(output.list.getFirst().getKeyValuePairs())
                .extracting(pair -> pair.key + "=" + pair.value)
                .isEqualTo(List.of("participant=bank", "error=refused"));
    }

    @Test
    void followersDoNotLogOutages() {
        feed.onLeaderReady(1);
        feed.onNotLeader();
        outage();

        assertThat(output.list).isEmpty();
    }
}
