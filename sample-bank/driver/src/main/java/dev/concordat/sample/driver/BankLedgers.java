package dev.concordat.sample.driver;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reads the databases of all services directly, as the ground truth for checks. Thread-safe. */
public final class BankLedgers {

    private final List<ServiceDatabase> banks;
    private final ServiceDatabase transfer;

    /** Takes the databases of the banks and of the transfer service, which may be on different servers. */
    public BankLedgers(List<ServiceDatabase> banks, ServiceDatabase transfer) {
        this.banks = List.copyOf(banks);
        this.transfer = transfer;
    }

    /** Audits the current contents of the databases. Call it only when no transfer is in flight. */
    public Findings audit() {
        Map<String, List<Long>> legs = new TreeMap<>();
        List<String> wrongBalances = new ArrayList<>();
        long total = 0;
        long initial = 0;
        for (ServiceDatabase bank : banks) {
            Queries.forEachRow(
                    bank,
                    "select transaction_id, amount_cents from ledger_entry",
                    row -> legs.computeIfAbsent(row.getString(1), id -> new ArrayList<>())
                            .add(row.getLong(2)));
            Queries.forEachRow(bank, WRONG_BALANCES, row -> wrongBalances.add(bank.name() + "/" + row.getInt(1)));
            total += number(bank, "select sum(balance_cents) from account");
            initial += number(bank, "select sum(initial_cents) from account");
        }
        return new Findings(total, initial, prepared(), unbalanced(legs), wrongBalances, legs.keySet(), recorded());
    }

    /** Returns the names of the prepared transactions in all databases. */
    public List<String> prepared() {
        List<String> found = new ArrayList<>();
        for (ServiceDatabase database :
                Stream.concat(banks.stream(), Stream.of(transfer)).toList()) {
            if (database.isMariaDb()) {
                // The list covers the whole server. An XID ends with its participant's name.
                String participant = ":" + database.name().replace('_', '-');
                Queries.forEachRow(database, "xa recover", row -> {
                    if (row.getString("data").endsWith(participant)) {
                        found.add(database.name() + ": " + row.getString("data"));
                    }
                });
            } else {
                Queries.forEachRow(database, PREPARED, row -> found.add(row.getString(1)));
            }
        }
        return found;
    }

    /** Returns an account's committed balance in cents; {@code bank} is the index of the bank. */
    public long balance(int bank, int account) {
        return number(banks.get(bank), "select balance_cents from account where id = " + account);
    }

    /**
     * Returns all committed balances in cents, by the transfer service's account names. Call it only when no transfer
     * is in flight.
     */
    public Map<String, Long> balances() {
        return balances("balance_cents");
    }

    /** Like {@link #balances()}, but returns the initial balances. */
    public Map<String, Long> initialBalances() {
        return balances("initial_cents");
    }

    private Map<String, Long> balances(String column) {
        Map<String, Long> balances = new TreeMap<>();
        for (ServiceDatabase bank : banks) {
            String name = bank.name().replace('_', '-') + "/";
            Queries.forEachRow(
                    bank,
                    "select id, " + column + " from account",
                    row -> balances.put(name + row.getInt(1), row.getLong(2)));
        }
        return balances;
    }

    /** Returns the transactions that the transfer service has recorded as completed transfers. */
    public Set<String> recorded() {
        Set<String> found = new TreeSet<>();
        Queries.forEachRow(transfer, "select transaction_id from transfer", row -> found.add(row.getString(1)));
        return found;
    }

    private static final String PREPARED =
            "select database || ': ' || gid from pg_prepared_xacts where database = current_database()";

    /** Finds balances that are negative, or differ from the initial balance plus the ledger entries. */
    private static final String WRONG_BALANCES = """
            select a.id from account a
            left join (select account_id, sum(amount_cents) as cents from ledger_entry group by 1) l on l.account_id = a.id
            where a.balance_cents <> a.initial_cents + coalesce(l.cents, 0) or a.balance_cents < 0
            """;

    /** Returns the transactions that do not have exactly two entries, across all databases, with a sum of zero. */
    private static List<String> unbalanced(Map<String, List<Long>> legs) {
        return legs.entrySet().stream()
                .filter(entry -> entry.getValue().size() != 2
                        || entry.getValue().stream().mapToLong(Long::longValue).sum() != 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    private static long number(ServiceDatabase database, String sql) {
        List<Long> found = new ArrayList<>();
        Queries.forEachRow(database, sql, row -> found.add(row.getLong(1)));
        return found.getFirst();
    }
}
