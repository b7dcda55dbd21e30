package dev.banyan.tree.latency;

/**
 * A city of the world.
 *
 * @param name unique within a {@link CityTable}; not blank
 * @param country ISO 3166 code
 * @param latitude degrees north, -90 to 90
 * @param longitude degrees east, -180 to 180
 */
public record City(String name, String country, double latitude, double longitude) {
    private static final double EARTH_RADIUS_KM = 6371.0;
    /** The speed of light in fibre, which has a refractive index of about 1.5. */
    private static final double FIBRE_KM_PER_MILLISECOND = 200.0;
    /** Cables are longer than great circles by this factor. */
    private static final double DETOUR_FACTOR = 1.4;
    /** The delay that the two hosts' access links together add to a round trip. */
    private static final double ACCESS_RTT_MILLIS = 1.0;

    public City {
        if (name.isBlank()) {
            throw new IllegalArgumentException("the name of a city must not be blank");
        }
        if (!(latitude >= -90 && latitude <= 90) || !(longitude >= -180 && longitude <= 180)) {
            throw new IllegalArgumentException(
                    "city " + name + " must have a latitude of -90..90 and a longitude of -180..180 degrees, was "
                            + latitude + ", " + longitude);
        }
    }

    /** The length of the great circle to another city, in kilometres. */
    public double distanceKm(City other) {
        // StrictMath gives the same bits on every JVM, so the same seed gives the same simulation.
        double lat1 = StrictMath.toRadians(latitude);
        double lat2 = StrictMath.toRadians(other.latitude);
        double sinLat = StrictMath.sin((lat2 - lat1) / 2);
        double sinLon = StrictMath.sin(StrictMath.toRadians(other.longitude - longitude) / 2);
        double haversine = sinLat * sinLat + StrictMath.cos(lat1) * StrictMath.cos(lat2) * sinLon * sinLon;
        return 2 * EARTH_RADIUS_KM * StrictMath.asin(Math.min(1, StrictMath.sqrt(haversine)));
    }

    /**
     * Estimates the round-trip time to another city, in nanoseconds. Assumes fibre of 1.4 times the great-circle
     * distance in each direction, plus 1 ms for the two access links. Real routes are often longer and never much
     * shorter.
     */
    public long estimateRttNanos(City other) {
        double millis = 2 * distanceKm(other) / FIBRE_KM_PER_MILLISECOND * DETOUR_FACTOR + ACCESS_RTT_MILLIS;
        return (long) (millis * 1e6);
    }
}
