package dev.concordat.participant.propagation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import dev.concordat.participant.internal.transaction.outgoing.CallTarget;
import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import dev.concordat.participant.internal.transaction.outgoing.ReadOnlyCall;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests which calls get a branch. */
class CallEnlistmentRulesTest {

    private static final String ELSEWHERE = "A host that is called during global transactions is in neither";

    private final BoundTransaction boundTransaction = new BoundTransaction();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    CallEnlistmentRulesTest() {
        log.start();
        ((Logger) LoggerFactory.getLogger(CallOpener.class)).addAppender(log);
    }

    @AfterEach
    void end() {
        boundTransaction.close();
        ((Logger) LoggerFactory.getLogger(CallOpener.class)).detachAppender(log);
    }

    @Test
    void callOpenedByAnOuterAdapterIsUnchanged() {
        OutgoingCall outer = boundTransaction
                .calls
                .opener()
                .open(BoundTransaction.HOTEL, null)
                .orElseThrow();

        assertThat(boundTransaction.calls.opener().open(BoundTransaction.HOTEL, outer.header()))
                .isEmpty();
    }

    @Test
    void aHeaderOfACallThatHasEndedIsReplaced() {
        OutgoingCall former = boundTransaction
                .calls
                .opener()
                .open(BoundTransaction.HOTEL, null)
                .orElseThrow();
        String header = former.header();
        former.recordVotes(200, List.of(BoundTransaction.votes("1")));

        assertThat(boundTransaction.calls.opener().open(BoundTransaction.HOTEL, header))
                .hasValueSatisfying(call -> assertThat(boundTransaction.isHeaderOf("2", false, call.header()))
                        .isTrue());
    }

    @Test
    void aHeaderOfAnotherTransactionIsReplaced() {
        byte[] other = new byte[TransactionId.RANDOM_BYTES];
        other[0] = 1;
        String header =
                new TransactionHeader(TransactionId.of(0, other), Duration.ofSeconds(1), new BranchId("1")).format();
        boundTransaction.calls.opener().open(BoundTransaction.HOTEL, null);

        assertThat(boundTransaction.calls.opener().open(BoundTransaction.HOTEL, header))
                .isPresent();
    }

    @Test
    void aHeaderThatCannotBeReadIsReplaced() {
        assertThat(boundTransaction.calls.opener().open(BoundTransaction.HOTEL, "!"))
                .isPresent();
    }

    @Test
    void rejectsACallAfterTheTimeout() {
        BranchScope late = TestDefaults.scope(
                boundTransaction.scope.transaction(),
                BranchRegistry.ofInitiator(new ParticipantName("travel"), false),
                Duration.ZERO,
                () -> 0);

        assertThatThrownBy(() -> boundTransaction.calls.opener().open(late, BoundTransaction.HOTEL, null))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("it has timed out");
        assertThat(late.branches().isEmpty()).isTrue();
    }

    @Test
    void rejectsACallAfterTheTransactionHasEnded() {
        boundTransaction.registry.seal();

        assertThatThrownBy(() -> boundTransaction.calls.opener().open(BoundTransaction.HOTEL, null))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("http://localhost/rooms is not called");
    }

    @Test
    void unlistedHostIsWarnedAboutOnce() {
        assertThat(boundTransaction.calls.opener().open(URI.create("http://mail/a"), null))
                .containsInstanceOf(ReadOnlyCall.class);
        assertThat(boundTransaction.calls.opener().open(URI.create("http://mail/b"), null))
                .containsInstanceOf(ReadOnlyCall.class);

        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .startsWith(ELSEWHERE)
                .endsWith("host=mail");
        assertThat(boundTransaction.registry.isEmpty()).isTrue();
    }

    @Test
    void warningOfAnUnlistedHostSaysThatWritesAreRejected() {

        assertThat(boundTransaction.calls.opener().open(URI.create("http://mail/a"), null))
                .isPresent();

        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .contains(ELSEWHERE, "may write are rejected");
    }

    @Test
    void excludedHostGetsNoHeaderAndNoWarning() {
        OutgoingCalls calls = new OutgoingCalls(new PropagationHosts(List.of("localhost"), List.of("mail")));

        assertThat(calls.opener().open(URI.create("http://mail/a"), null)).isEmpty();

        assertThat(log.list).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/relative", "http://mail_server/a", "http://a:b:c/", "mail:8080/a", "http://a b/{c}"})
    void unclassifiableUrlGetsTheMarkerAndAWarning(String url) {
        assertThat(boundTransaction.calls.opener().open(CallTarget.parse(url), null))
                .containsInstanceOf(ReadOnlyCall.class);

        assertThat(log.list).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.0/8", "api-*", "10.*", "a b", "host:port", "host:70000", "http://", ".bank.test"})
    void invalidHostEntryIsReportedAtStartup(String entry) {
        var unused = new OutgoingCalls(new PropagationHosts(List.of("localhost", ""), List.of(entry)));

        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .endsWith("entry=concordat.propagation.excluded-hosts=" + entry);
    }

    @Test
    void otherHostsAndRelativeUrlsAreNotExcluded() {
        PropagationHosts hosts = new PropagationHosts(List.of("hotel"), List.of("mail"));

        assertThat(hosts.excludes(URI.create("http://hotel/"))).isFalse();
        assertThat(hosts.excludes(URI.create("/relative"))).isFalse();
        assertThat(hosts.contains(URI.create("/relative"))).isFalse();
    }

    @Test
    void outsideOfATransactionNothingIsOpened() {
        boundTransaction.close();

        assertThat(boundTransaction.calls.opener().open(BoundTransaction.HOTEL, null))
                .isEmpty();
    }
}
