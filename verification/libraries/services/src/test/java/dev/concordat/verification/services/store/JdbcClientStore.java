package dev.concordat.verification.services.store;

import java.util.List;
import org.springframework.jdbc.core.simple.JdbcClient;

record JdbcClientStore(JdbcClient jdbc) implements Store {

    @Override
    public int balance(int customer) {
        return jdbc.sql("select balance from wallet where id = ?")
                .param(customer)
                .query(Integer.class)
                .single();
    }

    @Override
    public void setBalance(int customer, int balance) {
        jdbc.sql("update wallet set balance = ? where id = ?")
                .params(balance, customer)
                .update();
    }

    @Override
    public List<String> items(int customer) {
        return jdbc.sql("select id from item where customer_id = ?")
                .param(customer)
                .query(String.class)
                .list();
    }

    @Override
    public void insert(int customer, String item) {
        jdbc.sql("insert into item values (?, ?)").params(item, customer).update();
    }

    @Override
    public void delete(String item) {
        jdbc.sql("delete from item where id = ?").param(item).update();
    }
}
