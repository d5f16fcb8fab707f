/** The same calls with each client library. */
package dev.concordat.verification.services.client;
