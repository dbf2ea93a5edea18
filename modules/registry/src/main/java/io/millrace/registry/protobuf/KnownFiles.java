package io.millrace.registry.protobuf;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The files that schemas can import without a reference, because every client has them. Only what a reader needs
/// is written here: names, numbers and types.
final class KnownFiles {

    private static final String PROTOBUF = "syntax = \"proto3\"; package google.protobuf; ";
    private static final String TYPE = "syntax = \"proto3\"; package google.type; ";

    private static final Map<String, String> FILES = Map.ofEntries(
            Map.entry("google/protobuf/any.proto", PROTOBUF + "message Any { string type_url = 1; bytes value = 2; }"),
            Map.entry(
                    "google/protobuf/duration.proto",
                    PROTOBUF + "message Duration { int64 seconds = 1; int32 nanos = 2; }"),
            Map.entry("google/protobuf/empty.proto", PROTOBUF + "message Empty {}"),
            Map.entry(
                    "google/protobuf/field_mask.proto", PROTOBUF + "message FieldMask { repeated string paths = 1; }"),
            Map.entry(
                    "google/protobuf/source_context.proto",
                    PROTOBUF + "message SourceContext { string file_name = 1; }"),
            Map.entry("google/protobuf/struct.proto", PROTOBUF + """
                    message Struct { map<string, Value> fields = 1; }
                    message Value {
                      oneof kind {
                        NullValue null_value = 1; double number_value = 2; string string_value = 3;
                        bool bool_value = 4; Struct struct_value = 5; ListValue list_value = 6;
                      }
                    }
                    message ListValue { repeated Value values = 1; }
                    enum NullValue { NULL_VALUE = 0; }
                    """),
            Map.entry(
                    "google/protobuf/timestamp.proto",
                    PROTOBUF + "message Timestamp { int64 seconds = 1; int32 nanos = 2; }"),
            Map.entry("google/protobuf/wrappers.proto", PROTOBUF + """
                    message DoubleValue { double value = 1; }
                    message FloatValue { float value = 1; }
                    message Int64Value { int64 value = 1; }
                    message UInt64Value { uint64 value = 1; }
                    message Int32Value { int32 value = 1; }
                    message UInt32Value { uint32 value = 1; }
                    message BoolValue { bool value = 1; }
                    message StringValue { string value = 1; }
                    message BytesValue { bytes value = 1; }
                    """),
            Map.entry("google/protobuf/descriptor.proto", DescriptorFormat.TEXT),
            Map.entry("google/type/calendar_period.proto", TYPE + """
                    enum CalendarPeriod {
                      CALENDAR_PERIOD_UNSPECIFIED = 0; DAY = 1; WEEK = 2; FORTNIGHT = 3; MONTH = 4; QUARTER = 5;
                      HALF = 6; YEAR = 7;
                    }
                    """),
            Map.entry("google/type/color.proto", TYPE + """
                    import "google/protobuf/wrappers.proto";
                    message Color {
                      float red = 1; float green = 2; float blue = 3; google.protobuf.FloatValue alpha = 4;
                    }
                    """),
            Map.entry(
                    "google/type/date.proto",
                    TYPE + "message Date { int32 year = 1; int32 month = 2; int32 day = 3; }"),
            Map.entry("google/type/datetime.proto", TYPE + """
                    import "google/protobuf/duration.proto";
                    message DateTime {
                      int32 year = 1; int32 month = 2; int32 day = 3; int32 hours = 4; int32 minutes = 5;
                      int32 seconds = 6; int32 nanos = 7;
                      oneof time_offset { google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; }
                    }
                    message TimeZone { string id = 1; string version = 2; }
                    """),
            Map.entry("google/type/dayofweek.proto", TYPE + """
                    enum DayOfWeek {
                      DAY_OF_WEEK_UNSPECIFIED = 0; MONDAY = 1; TUESDAY = 2; WEDNESDAY = 3; THURSDAY = 4; FRIDAY = 5;
                      SATURDAY = 6; SUNDAY = 7;
                    }
                    """),
            Map.entry("google/type/decimal.proto", TYPE + "message Decimal { string value = 1; }"),
            Map.entry("google/type/expr.proto", TYPE + """
                    message Expr { string expression = 1; string title = 2; string description = 3; string location = 4; }
                    """),
            Map.entry(
                    "google/type/fraction.proto",
                    TYPE + "message Fraction { int64 numerator = 1; int64 denominator = 2; }"),
            Map.entry("google/type/interval.proto", TYPE + """
                    import "google/protobuf/timestamp.proto";
                    message Interval {
                      google.protobuf.Timestamp start_time = 1; google.protobuf.Timestamp end_time = 2;
                    }
                    """),
            Map.entry(
                    "google/type/latlng.proto", TYPE + "message LatLng { double latitude = 1; double longitude = 2; }"),
            Map.entry(
                    "google/type/money.proto",
                    TYPE + "message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }"),
            Map.entry("google/type/month.proto", TYPE + """
                    enum Month {
                      MONTH_UNSPECIFIED = 0; JANUARY = 1; FEBRUARY = 2; MARCH = 3; APRIL = 4; MAY = 5; JUNE = 6;
                      JULY = 7; AUGUST = 8; SEPTEMBER = 9; OCTOBER = 10; NOVEMBER = 11; DECEMBER = 12;
                    }
                    """),
            Map.entry("google/type/phone_number.proto", TYPE + """
                    message PhoneNumber {
                      oneof kind { string e164_number = 1; ShortCode short_code = 2; }
                      string extension = 3;
                      message ShortCode { string region_code = 1; string number = 2; }
                    }
                    """),
            Map.entry("google/type/postal_address.proto", TYPE + """
                    message PostalAddress {
                      int32 revision = 1; string region_code = 2; string language_code = 3; string postal_code = 4;
                      string sorting_code = 5; string administrative_area = 6; string locality = 7;
                      string sublocality = 8; repeated string address_lines = 9; repeated string recipients = 10;
                      string organization = 11;
                    }
                    """),
            Map.entry("google/type/quaternion.proto", TYPE + """
                    message Quaternion { double x = 1; double y = 2; double z = 3; double w = 4; }
                    """),
            Map.entry(
                    "google/type/timeofday.proto",
                    TYPE
                            + "message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; }"),
            Map.entry("confluent/meta.proto", """
                    syntax = "proto3"; package confluent;
                    message Meta {
                      string doc = 1; map<string, string> params = 2; repeated string tags = 3; repeated Rule rules = 4;
                    }
                    message Rule { string name = 1; string doc = 2; string expr = 3; string sql = 4; }
                    """),
            Map.entry("confluent/type/decimal.proto", """
                    syntax = "proto3"; package confluent.type;
                    message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }
                    """));

    private KnownFiles() {}

    /// Null if the file has to be a reference.
    static @Nullable String text(String path) {
        return FILES.get(path);
    }
}
