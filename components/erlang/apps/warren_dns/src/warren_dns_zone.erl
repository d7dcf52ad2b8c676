%% Reads the declared zones, and writes the one that is served.
%%
%% Declared: `regions.json`, and the whole zone once for each region that may have the global name,
%% `zone.<region>`. Served: `zone`, and `region` with the name of the region that it points to.
-module(warren_dns_zone).

-export([read_declared/1, read_current_region/2, serve_zone/3]).

-export_type([declared/0]).

-type declared() :: #{primary := warren_dns_choice:region(),
                      regions := #{warren_dns_choice:region() => warren_dns_question:endpoint()}}.

-spec read_declared(file:filename()) -> declared().
read_declared(ConfigDir) ->
    {ok, Text} = file:read_file(filename:join(ConfigDir, "regions.json")),
    #{<<"primary">> := Primary, <<"regions">> := Regions} = json:decode(Text),
    #{primary => Primary,
      regions => #{Region => #{url => binary_to_list(Url), name => binary_to_list(Name)}
                   || Region := #{<<"url">> := Url, <<"name">> := Name} <- Regions}}.

%% Returns the region that the record pointed to before the restart; the declared primary by default.
-spec read_current_region(file:filename(), declared()) -> warren_dns_choice:region().
read_current_region(ServedDir, #{primary := Primary, regions := Regions}) ->
    case file:read_file(filename:join(ServedDir, "region")) of
        {ok, Region} when is_map_key(Region, Regions) -> Region;
        _ -> Primary
    end.

%% Serves the zone in which the global name points to this region, and returns whether its text has changed.
%% It has another serial number then, by which the name server notices.
-spec serve_zone(warren_dns_choice:region(), file:filename(), file:filename()) -> boolean().
serve_zone(Region, ConfigDir, ServedDir) ->
    {ok, Zone} = file:read_file(filename:join(ConfigDir, "zone." ++ binary_to_list(Region))),
    _ = replace_file(filename:join(ServedDir, "region"), Region),
    replace_file(filename:join(ServedDir, "zone"), Zone).

%% Replaces a file atomically, since the name server may read it at any moment.
-spec replace_file(file:filename(), binary()) -> boolean().
replace_file(File, Text) ->
    case file:read_file(File) of
        {ok, Text} -> false;
        _ ->
            ok = file:write_file(File ++ ".new", Text),
            ok = file:rename(File ++ ".new", File),
            true
    end.
