package dev.concordat.verification.services.script;

import dev.concordat.verification.services.script.Operation.Action;
import dev.concordat.verification.services.script.Operation.Boundary;
import dev.concordat.verification.services.script.Operation.Single;
import java.util.Set;

/** Code that the generator avoids. Each is a difference from a monolith, and quotes the line of the manual that states it. */
enum Exemption {
    JPA_CHANGE_WITHOUT_TRANSACTION("concepts/differences.md", "A callee's JPA changes need its own `@Transactional`"),
    LAZY_LOAD_WITHOUT_TRANSACTION("concepts/differences.md", "A lazy load needs `@Transactional` or open-in-view"),
    WRITE_IN_READ_ONLY_TRANSACTION("concepts/differences.md", "A callee's `readOnly` applies"),
    UNCOMMITTED_WRITE("using/transactions.md", "A write or lock that is closed without a commit aborts"),
    CALL_BACK_SHARES_ENTITIES("concepts/differences.md", "A call back does not see unflushed JPA changes"),
    CALL_BACK_OUTDATES_ENTITIES("using/transactions.md", "the starter refuses the context's later updates"),
    JPA_DUPLICATE_KEY("concepts/differences.md", "JPA flushes at the end of each local transaction"),
    READ_OF_A_LISTENERS_WRITE(
            "concepts/differences.md", "A callee's `BEFORE_COMMIT` listener runs when its own work ends"),
    CHANGE_WITHOUT_EVICTION("using/events-and-caches.md", "store nothing that the transaction may have written");

    final String page;
    final String line;

    Exemption(String page, String line) {
        this.page = page;
        this.line = line;
    }

    boolean applies(Single single, Place place, Set<Single> earlier) {
        Action action = single.action();
        boolean jpa = place.setup().usesJpa();
        boolean bare = place.transaction() == Boundary.NONE;
        boolean readsBalance = action == Action.READ_BALANCE || action == Action.READ_CACHED;
        boolean usesRows = action.writes() || readsBalance || action == Action.READ_ITEMS;
        return switch (this) {
            case JPA_CHANGE_WITHOUT_TRANSACTION -> jpa && bare && action.writes();
            case LAZY_LOAD_WITHOUT_TRANSACTION -> jpa && bare && readsBalance && !place.isInView();
            case WRITE_IN_READ_ONLY_TRANSACTION ->
                place.transaction() == Boundary.READ_ONLY && (action.writes() || action == Action.AUDIT);
            case UNCOMMITTED_WRITE -> bare && action.writes() && !place.commitsStatements();
            case CALL_BACK_SHARES_ENTITIES ->
                jpa && usesRows && place.isCallBackToOpenContext() != (single.customer() == Script.CALLBACK_CUSTOMER);
            case CALL_BACK_OUTDATES_ENTITIES ->
                place.isCallBackToOpenContext() && action.writes() && action != Action.INSERT;
            case JPA_DUPLICATE_KEY -> jpa && action == Action.INSERT && earlier.contains(single);
            case READ_OF_A_LISTENERS_WRITE -> action == Action.AUDIT && single.customer() != Script.AUDIT_CUSTOMER;
            case CHANGE_WITHOUT_EVICTION ->
                single.customer() == Script.CACHED_CUSTOMER
                        && (action == Action.DEPOSIT || action == Action.DEPOSIT_IN_BULK);
        };
    }
}
