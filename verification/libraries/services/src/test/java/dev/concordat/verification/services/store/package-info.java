/** The same data access with each library. */
package dev.concordat.verification.services.store;
