package dev.concordat.verification.probe;

import dev.concordat.verification.probe.History.Place;
import dev.concordat.verification.probe.Step.Store;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.tickets.sales.Loyalty;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Creates and reads the ticket shop's own tables, with plain SQL. */
final class TicketTables {

    private static final List<String> TENANTS = List.of("north", "south");

    private static final String WRONG_BALANCES = """
            select concat(a.tenant, ' ', a.name, ' has balance ', a.balance, ' and ', count(p.id), ' postings')
            from account a left join posting p on p.tenant = a.tenant and p.account = a.name
            group by a.tenant, a.name, a.balance having a.balance <> count(p.id)""";

    private final Map<Place, Database> databases;

    /** Creates the tables, the accounts, and the draft tickets that the plans pay. */
    TicketTables(Map<Place, Database> databases, List<Plan> plans) {
        this.databases = databases;
        databases.forEach((place, database) -> tables(place)
                .forEach(table -> SharedServers.execute(
                        database,
                        "create table " + table + " (id serial primary key, version bigint, tenant varchar(20),"
                                + " reference varchar(40), state varchar(20))",
                        "create index " + table + "_reference on " + table + " (reference)")));
        sales().forEach(database -> {
            createAccounts(database);
            createDrafts(database, plans);
        });
    }

    /** Returns the tenant as which the run's requests are sent. */
    static String tenant(String run) {
        return TENANTS.get(Math.floorMod(run.hashCode(), TENANTS.size()));
    }

    /** Returns the rows by run and mark. One with the wrong state or tenant gets a mark that no plan has written. */
    Map<String, Map<String, List<Place>>> rows() {
        Map<String, Map<String, List<Place>>> rows = new HashMap<>();
        databases.forEach((place, database) -> {
            for (String row : read(place, database)) {
                String mark = row.substring(0, row.indexOf('/'));
                String run = Journal.runOf(mark);
                rows.computeIfAbsent(run, any -> new HashMap<>())
                        .computeIfAbsent(
                                row.equals(mark + "/done/" + tenant(run)) ? mark : row, any -> new ArrayList<>())
                        .add(place);
            }
        });
        return rows;
    }

    /** Returns the accounts that have lost an update. */
    List<String> wrongBalances() {
        return sales().flatMap(database -> SharedServers.query(database, WRONG_BALANCES).stream()
                        .map(account -> database.name() + ": " + account))
                .toList();
    }

    private static List<String> read(Place place, Database database) {
        String query = tables(place).stream()
                .map(table ->
                        "select concat_ws('/', reference, state, tenant) from " + table + " where state <> 'draft'")
                .collect(Collectors.joining(" union all "));
        return query.isEmpty() ? List.of() : SharedServers.query(database, query);
    }

    private static void createAccounts(Database database) {
        SharedServers.execute(
                database,
                "alter table posting add account varchar(20)",
                "create table account (id serial primary key, tenant varchar(20), name varchar(20), balance bigint)");
        insert(
                database,
                "account (tenant, name, balance)",
                TENANTS.stream()
                        .flatMap(tenant ->
                                Loyalty.ACCOUNTS.stream().map(name -> "('%s', '%s', 0)".formatted(tenant, name))));
    }

    private static void createDrafts(Database database, List<Plan> plans) {
        Stream<String> drafts = plans.stream()
                .flatMap(plan -> plan.steps().stream())
                .flatMap(Step::all)
                .map(step -> step instanceof Step.Ticketing ticketing ? ticketing.draft() : "")
                .filter(draft -> !draft.isEmpty());
        insert(
                database,
                "ticket (version, tenant, reference, state)",
                drafts.flatMap(
                        draft -> TENANTS.stream().map(tenant -> "(0, '%s', '%s', 'draft')".formatted(tenant, draft))));
    }

    private static void insert(Database database, String target, Stream<String> rows) {
        String values = rows.collect(Collectors.joining(", "));
        if (!values.isEmpty()) {
            SharedServers.execute(database, "insert into " + target + " values " + values);
        }
    }

    private Stream<Database> sales() {
        return databases.entrySet().stream()
                .filter(entry -> entry.getKey().store() == Store.DEFAULT)
                .map(Map.Entry::getValue);
    }

    private static List<String> tables(Place place) {
        return switch (place.store()) {
            case DEFAULT -> List.of("ticket", "reservation", "posting");
            case SECOND -> List.of("payment");
            case TENANT_A, TENANT_B -> List.of();
        };
    }
}
