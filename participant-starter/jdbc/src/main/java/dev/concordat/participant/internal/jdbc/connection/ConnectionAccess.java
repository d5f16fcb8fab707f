package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.dialect.Dialect;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import java.sql.Connection;
import java.sql.SQLException;

/** What the wrapper of a {@link DataSourceDecorator} can do with an {@link EnlistingConnection} beyond JDBC. Not thread-safe. */
public final class ConnectionAccess {

    private final TargetConnection target;
    private final Dialects dialects;
    private final IndependentTransactionDetector detector;
    private final StatementRouter router;

    /** Restores the plan when it is closed. */
    @FunctionalInterface
    public interface Bypass extends AutoCloseable {
        Bypass NONE = () -> {};

        @Override
        void close();
    }

    ConnectionAccess(
            TargetConnection target,
            Dialects dialects,
            IndependentTransactionDetector detector,
            StatementRouter router) {
        this.target = target;
        this.dialects = dialects;
        this.detector = detector;
        this.router = router;
    }

    /** Returns the connection that is behind the wrapper now. The starter does not see its statements. */
    public Connection physical() {
        return target.current();
    }

    public Dialect dialect() throws SQLException {
        return dialects.of(physical());
    }

    /** Returns the state of the session's transaction. Fetches a lazy connection. */
    public DriverView.State state() throws SQLException {
        return target.driver().state();
    }

    /** Whether a local transaction that begins now commits independently of the global one. */
    public boolean isIndependent() {
        return detector.isIndependent();
    }

    /** Whether a commit would end work that belongs to no branch. Fetches no lazy connection. */
    public boolean hasUnenlistedTransaction() throws SQLException {
        return router.hasUnenlistedTransaction();
    }

    /** See {@link ConnectionCloser#expectRejection}. */
    public void expectRejection() {
        target.closer().expectRejection();
    }

    /** Runs the preparation instead of {@link StatementPlan}, unless the connection has a branch open. Must not be nested. */
    public Bypass bypassPlan(Preparation preparation) {
        router.setPreparation(preparation);
        return () -> router.setPreparation(null);
    }
}
