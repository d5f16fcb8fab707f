package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.detection.CallSites;
import dev.concordat.participant.internal.support.WarnOnce;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the problems of a schema's branches that may not reach the application as an exception, each once a day. Thread-safe. */
final class XaWarnings {

    private static final Logger LOG = LoggerFactory.getLogger(XaWarnings.class);
    private static final CallSites SITES = new CallSites(List.of());

    private final WarnOnce warned = new WarnOnce();

    /** Hibernate replaces the refusal with the error of its cleanup, which only says that the table does not exist. */
    void onTemporaryTable(BranchKey key) {
        String site = SITES.find();
        if (warned.tryAcquire("temporary table " + site)) {
            LOG.warn(
                    "A statement was refused: " + MySqlRefusals.TEMPORARY_TABLE + ", transaction={}, at={}",
                    key.transaction(),
                    site);
        }
    }
}
