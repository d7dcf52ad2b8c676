%% When certificates expire: RabbitMQ does not report it.
%%
%% Every agent reports those of its own broker, which may have an older file than the others. The broker reads
%% the files, since the agent may not read all of them.
-module(warren_agent_certificates).

-behaviour(warren_agent_worker).

-export([measure/1, earliest_expiry/1]).

%% Name and expiry of each certificate that can be read, in seconds since 1970.
-spec measure(warren_agent_worker:context()) -> [{binary(), integer()}].
measure(#{broker := Broker}) ->
    [{Name, Expiry} || #{name := Name, file := File} <- maps:get(certificates, warren_agent_config:current()),
                       {ok, Expiry} <- [read_expiry(Broker, File)]].

-spec read_expiry(warren_agent_broker:broker(), binary()) -> {ok, integer()} | error.
read_expiry(Broker, File) ->
    maybe
        {ok, {ok, Pem}} ?= warren_agent_broker:call(Broker, file, read_file, [File]),
        {ok, _} ?= earliest_expiry(Pem)
    else
        Other ->
            warren_agent_log:failure(?MODULE, File, "waiting to read the certificate ~ts: ~ts",
                                     [File, warren_agent_reasons:describe(Other)]),
            error
    end.

%% When the first of a file's certificates expires, in seconds since 1970. Pure.
-spec earliest_expiry(binary()) -> {ok, integer()} | {error, {unreadable, term()}}.
earliest_expiry(Pem) ->
    try {ok, lists:min([parse_expiry(Der)
                        || {'Certificate', Der, not_encrypted} <- public_key:pem_decode(Pem)])}
    catch error:Reason -> {error, {unreadable, Reason}}
    end.

%% RFC 5280, 4.1.2.5: a year of two digits is one from 1950 to 2049.
-spec parse_expiry(binary()) -> integer().
parse_expiry(Der) ->
    {'Certificate', Certificate, _, _} = public_key:pkix_decode_cert(Der, plain),
    {'Validity', _, NotAfter} = element(6, Certificate),
    case NotAfter of
        {utcTime, [Y1, Y2 | Rest]} ->
            Year = list_to_integer([Y1, Y2]),
            to_unix_seconds(case Year < 50 of true -> 2000 + Year; false -> 1900 + Year end, Rest);
        {generalTime, [Y1, Y2, Y3, Y4 | Rest]} -> to_unix_seconds(list_to_integer([Y1, Y2, Y3, Y4]), Rest)
    end.

-spec to_unix_seconds(integer(), string()) -> integer().
to_unix_seconds(Year, Text) ->
    [Month, Day, Hour, Minute, Second] =
        [list_to_integer(lists:sublist(Text, At, 2)) || At <- [1, 3, 5, 7, 9]],
    calendar:datetime_to_gregorian_seconds({{Year, Month, Day}, {Hour, Minute, Second}})
        - calendar:datetime_to_gregorian_seconds({{1970, 1, 1}, {0, 0, 0}}).
