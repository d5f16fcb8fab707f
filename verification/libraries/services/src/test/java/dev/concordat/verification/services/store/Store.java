package dev.concordat.verification.services.store;

import dev.concordat.verification.services.plan.Service.Access;
import java.util.List;

/** Accesses customers, each of whom has items and a wallet with the same id. The caller provides the transaction. */
public interface Store {

    List<String> SCHEMA = List.of(
            "create table wallet (id int primary key, balance int)",
            "create table customer (id int primary key, wallet_id int)",
            "create table item (id varchar(200) primary key, customer_id int)");

    /** Returns the classes to register for a library. */
    static List<Class<?>> beans(Access access) {
        return switch (access) {
            case JDBC_CLIENT -> List.of(JdbcClientStore.class);
            case DATA_JDBC -> List.of(DataJdbcStore.class, DataJdbcStore.Beans.class);
            case JPA, JPA_OPEN_IN_VIEW -> List.of(JpaStore.class, JpaStore.Beans.class);
            case MYBATIS -> List.of(MyBatisStore.class, MyBatisStore.Beans.class);
            case MYBATIS_PLUS -> List.of(MyBatisPlusStore.class, MyBatisPlusStore.Beans.class);
            case JOOQ -> List.of(JooqStore.class);
        };
    }

    int balance(int customer);

    void setBalance(int customer, int balance);

    List<String> items(int customer);

    void insert(int customer, String item);

    void delete(String item);

    /** Adds to a balance by an update statement, also with JPA. */
    default void depositInBulk(int customer, int amount) {
        setBalance(customer, balance(customer) + amount);
    }

    /** A customer that a method has loaded, and keeps in a variable. */
    interface Loaded {
        /** Adds an amount and an item, and returns the new balance. */
        int change(int amount, String item);
    }

    /** With JPA, a change uses only the entity's own methods. The other libraries query again and send statements. */
    default Loaded load(int customer) {
        return (amount, item) -> {
            setBalance(customer, balance(customer) + amount);
            insert(customer, item);
            return balance(customer);
        };
    }

    /** Returns an entity. Only JPA loads it, and has lazy associations. */
    default Customer customer(int id) {
        Customer customer = new Customer();
        customer.id = id;
        customer.wallet = new Wallet();
        customer.items.add(Item.of("unsaved", customer));
        return customer;
    }
}
