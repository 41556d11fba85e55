/**
 * Registration of instances: {@link RegistrationRequest} describes an instance, {@link Registration} keeps it
 * registered, and {@link AdvertisedAddress} detects its address.
 */
@NullMarked
package dev.pharos.discovery.registration;

import org.jspecify.annotations.NullMarked;
