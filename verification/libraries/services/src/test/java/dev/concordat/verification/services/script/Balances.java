package dev.concordat.verification.services.script;

import dev.concordat.verification.services.store.Store;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;

/** Reads and changes balances, with and without Spring's cache. */
class Balances {

    private final Store store;

    Balances(Store store) {
        this.store = store;
    }

    @Cacheable("balances")
    public int cached(int customer) {
        return store.balance(customer);
    }

    public int deposit(int customer, int amount) {
        int balance = store.balance(customer) + amount;
        store.setBalance(customer, balance);
        return balance;
    }

    @CacheEvict(cacheNames = "balances", key = "#p0")
    public int depositAndEvict(int customer, int amount) {
        return deposit(customer, amount);
    }

    @CachePut(cacheNames = "balances", key = "#p0")
    public int depositAndPut(int customer, int amount) {
        return deposit(customer, amount);
    }
}
