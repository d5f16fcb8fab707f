package dev.concordat.participant.internal.jdbc;

import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyBoolean;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.ArgumentMatchers.anyString;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.branch.BranchPreparer;
import dev.concordat.participant.internal.jdbc.branch.BranchTransaction;
import dev.concordat.participant.internal.jdbc.conversation.ApplicationConnection;
import dev.concordat.participant.internal.jdbc.conversation.HeldTransactions;
import dev.concordat.participant.internal.jdbc.conversation.HeldWork;
import dev.concordat.participant.internal.jdbc.conversation.SessionState;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch;
import dev.concordat.participant.internal.jdbc.dialect.SessionProfile;
import dev.concordat.participant.internal.jdbc.dialect.SqlRules;
import dev.concordat.participant.internal.jdbc.postgresql.PostgresTestSupport;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.DeferredCallbacks;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.postgresql.PGConnection;

/** A test fixture for held transactions, with connections that record their calls instead of using a server. */
public final class ConversationFixture implements ApplicationConnection {

    public static final TransactionId ID = TransactionId.of(1_800_000_000_000L, new byte[10]);
    private static final ParticipantName BANK = new ParticipantName("bank");

    /** The commands sent to the server and the pool, in order. */
    public final List<String> sent = new CopyOnWriteArrayList<>();

    /** The names of the callbacks whose outcome is known. */
    public final List<String> fired = new CopyOnWriteArrayList<>();

    public final HeldTransactions held;
    public final PGConnection driver = mock();
    public volatile DriverView.State state = DriverView.State.OPEN;
    public volatile boolean singleStatement;
    public volatile Vote vote = Vote.PREPARED;
    public volatile SessionState session = SessionState.INITIAL;

    /** Commands that start with this text fail. */
    public volatile String failing = "nothing";

    private final SqlRules rules = PostgresTestSupport.rules();
    private final Connection connection = mock();
    private volatile boolean autoCommit;

    public ConversationFixture(int limit) throws SQLException {
        DeferredCallbacks callbacks = mock();
        doAnswer(call -> fired.add(call.<BranchKey>getArgument(0).branch() + " " + call.getArgument(1)))
                .when(callbacks)
                .fire(any(), anyBoolean());
        when(callbacks.hasPending(any())).thenReturn(true);
        held = new HeldTransactions("i-1", limit, callbacks);
        Statement statement = mock();
        doAnswer(call -> send(call.getArgument(0))).when(statement).execute(anyString());
        when(connection.createStatement()).thenReturn(statement);
        when(connection.unwrap(PGConnection.class)).thenReturn(driver);
        when(connection.getAutoCommit()).thenAnswer(call -> autoCommit);
        doAnswer(call -> autoCommit = false).when(connection).setAutoCommit(false);
        // A driver sends no rollback once the transaction has ended.
        doAnswer(call -> hasJustEnded() || send("rollback")).when(connection).rollback();
        doAnswer(call -> send("auto-commit")).when(connection).setAutoCommit(true);
        doAnswer(call -> sent.add("abort")).when(connection).abort(any());
        doAnswer(call -> sent.add("close")).when(connection).close();
    }

    private boolean hasJustEnded() {
        return !sent.isEmpty() && List.of("vote", "rollback").contains(sent.get(sent.size() - 1));
    }

    private boolean send(String description) throws SQLException {
        if (description.startsWith(failing)) {
            throw new SQLException("a test's");
        }
        return sent.add(description);
    }

    /** The initiator's own scope. */
    public static BranchScope initiator(TransactionId id, Duration timeLeft) {
        return new BranchScope(
                id,
                BranchRegistry.ofInitiator(BANK, false),
                timeLeft,
                System::nanoTime,
                TestRules.CONVERSATION,
                OwningCluster.STANDARD);
    }

    public static BranchScope initiator() {
        return initiator(ID, Duration.ofSeconds(20));
    }

    /** Returns the scope of an incoming call. */
    public static BranchScope call(String branch) {
        return call(ID, branch, Duration.ofSeconds(20));
    }

    public static BranchScope call(TransactionId id, String branch, Duration timeLeft) {
        return new BranchScope(
                id,
                BranchRegistry.ofCall(new BranchId(branch), BANK),
                timeLeft,
                System::nanoTime,
                TestRules.CONVERSATION,
                OwningCluster.STANDARD);
    }

    /** Begins a local transaction in the given scope. */
    public HeldWork begin(BranchScope scope) throws SQLException {
        return held.begin(scope, null, this, () -> branch(new BranchKey(scope.transaction(), name(scope))));
    }

    private static BranchId name(BranchScope scope) {
        return BranchTransaction.assignId(scope.branches(), null);
    }

    private BranchTransaction branch(BranchKey key) throws SQLException {
        DriverView view = mock();
        when(view.state()).thenAnswer(call -> state);
        BranchTransaction branch = mock();
        when(branch.key()).thenReturn(key);
        when(branch.driver()).thenReturn(view);
        when(branch.describeSelfConflict()).thenReturn(Optional.empty());
        OpenBranch open = PostgresTestSupport.openBranch();
        when(branch.openBranch()).thenReturn(open);
        doAnswer(call -> send("mark " + call.getArgument(1))).when(open).beginHeld(any(), any(), anyInt());
        when(open.failure())
                .thenAnswer(call -> state == DriverView.State.FAILED
                        ? Optional.of(new SQLException(
                                "A statement of this local transaction had failed, so it was rolled back", "25P02"))
                        : Optional.empty());
        when(open.hasEnded()).thenAnswer(call -> state == DriverView.State.IDLE);
        when(view.rules()).thenReturn(rules);
        when(branch.vote(any(), any())).thenAnswer(call -> {
            sent.add("vote");
            return new BranchPreparer.Result(vote, null, null, false);
        });
        return branch;
    }

    @Override
    public BorrowedConnection borrowed() {
        BorrowedConnection borrowed = new BorrowedConnection(connection);
        autoCommit = true;
        try {
            borrowed.setAutoCommit(false);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
        return borrowed;
    }

    public Connection current() {
        return connection;
    }

    @Override
    public SessionProfile profileBeforeHolding(TransactionId transaction, String mark, Duration timeLeft) {
        return profile(transaction);
    }

    @Override
    public SessionProfile profile(TransactionId transaction) {
        return new SessionProfile(String.valueOf(session.schema()), "app", Connection.TRANSACTION_READ_COMMITTED);
    }

    @Override
    public int requestedIsolation() {
        return 0;
    }

    @Override
    public boolean isSingleStatement() {
        return singleStatement;
    }

    @Override
    public SessionState session() {
        return session;
    }

    @Override
    @SuppressWarnings("DirectInvocationOnMock") // tests stub it
    public boolean isDeclaredReadOnly() throws SQLException {
        return connection.isReadOnly();
    }

    @Override
    public void transferOwnership() throws SQLException {
        send("give away");
    }

    @Override
    public void returnToPool() {
        sent.add("give back");
    }

    @Override
    public Map<String, String> variableValues() {
        return Map.of();
    }
}
