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
class ReachLogTest {

    private static final ParticipantName BANK = new ParticipantName("bank");

    private final Logger logger = (Logger) LoggerFactory.getLogger(ReachLog.class);
    private final ListAppender<ILoggingEvent> said = new ListAppender<>();
    private final AppliedFeed feed = new AppliedFeed();
    private final ReachLog log = new ReachLog(feed);
    private CoordinatorState state = CoordinatorState.empty();

    @BeforeEach
    void listen() {
        said.start();
        logger.addAppender(said);
        apply(new Command.Register(BANK, "a", "http://localhost:1", Duration.ofSeconds(15)), 0);
    }

    @AfterEach
    void listenNoMore() {
        logger.detachAppender(said);
    }

    private void apply(Command command, int second) {
        Transition transition = Protocol.apply(state, command, new LogTime(1_800_000_000_000L + second * 1_000L));
        state = transition.state();
        feed.applied(second, transition.effects(), state);
    }

    private void outage() {
        for (@Nullable String error : new String[] {"refused", "refused", "no answer", null, null}) {
            apply(new Command.ReportReach(BANK, error), said.list.size() + 1);
        }
    }

    @Test
    void leaderLogsAnOutageAndItsEndOnceEach() {
        feed.leading(1);
        outage();

        assertThat(log).isNotNull();
        assertThat(said.list)
                .extracting(ILoggingEvent::getLevel, ILoggingEvent::getMessage)
                .containsExactly(
                        tuple(Level.WARN, "Participant is unreachable"),
                        tuple(Level.INFO, "Participant is reachable again"));
        assertThat(said.list.getFirst().getKeyValuePairs())
                .extracting(pair -> pair.key + "=" + pair.value)
                .isEqualTo(List.of("participant=bank", "error=refused"));
    }

    @Test
    void followersDoNotLogOutages() {
        feed.leading(1);
        feed.notLeading();
        outage();

        assertThat(said.list).isEmpty();
    }
}
