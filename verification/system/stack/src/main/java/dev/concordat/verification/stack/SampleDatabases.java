package dev.concordat.verification.stack;

import dev.concordat.sample.driver.BankLedgers;
import dev.concordat.sample.driver.ServiceDatabase;
import dev.concordat.verification.support.Database;
import java.util.List;

/** Adapts the tests' databases to the sample's driver. */
public final class SampleDatabases {

    private SampleDatabases() {}

    /** Returns a reader for the databases of the banks and of the transfer service. */
    public static BankLedgers ledgers(List<Database> banks, Database transfer) {
        return new BankLedgers(banks.stream().map(SampleDatabases::forDriver).toList(), forDriver(transfer));
    }

    static ServiceDatabase forDriver(Database database) {
        return new ServiceDatabase(database.name(), database.url(), database.user(), database.password());
    }
}
