package dev.concordat.verification.services.store;

import java.util.List;
import org.springframework.data.annotation.Id;
import org.springframework.data.jdbc.core.JdbcAggregateTemplate;
import org.springframework.data.jdbc.repository.config.AbstractJdbcConfiguration;
import org.springframework.data.jdbc.repository.config.EnableJdbcRepositories;
import org.springframework.data.relational.core.mapping.Table;
import org.springframework.data.repository.CrudRepository;

record DataJdbcStore(Wallets wallets, Items itemRows, JdbcAggregateTemplate template) implements Store {

    @EnableJdbcRepositories(considerNestedRepositories = true)
    static class Beans extends AbstractJdbcConfiguration {}

    @Table("wallet")
    record WalletRow(@Id int id, int balance) {}

    @Table("item")
    record ItemRow(@Id String id, int customerId) {}

    interface Wallets extends CrudRepository<WalletRow, Integer> {}

    interface Items extends CrudRepository<ItemRow, String> {
        List<ItemRow> findByCustomerId(int customerId);
    }

    @Override
    public int balance(int customer) {
        return wallets.findById(customer).orElseThrow().balance();
    }

    @Override
    public void setBalance(int customer, int balance) {
        wallets.save(new WalletRow(customer, balance));
    }

    @Override
    public List<String> items(int customer) {
        return itemRows.findByCustomerId(customer).stream().map(ItemRow::id).toList();
    }

    @Override
    public void insert(int customer, String item) {
        template.insert(new ItemRow(item, customer));
    }

    @Override
    public void delete(String item) {
        itemRows.deleteById(item);
    }
}
